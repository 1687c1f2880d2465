#!/bin/sh
# What a pod runs. Argument: its server.properties. Like the images' scripts, it formats an empty volume.
set -euf
trap 'exit 143' TERM
# There is no DNS, so the pods keep a file of their addresses.
flock /shared sed -i -e "1a $POD_IP $POD.$SERVICE.kafka.svc $POD" -e "/ $POD\$/d" /shared/hosts
while [ -e /shared/closed ]; do sleep 1; done

run="$JAVA -Xmx800m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Djdk.net.hosts.file=/shared/hosts -Dsun.net.inetaddr.negative.ttl=0
  -Dlog4j2.configurationFile=/kafka/log4j2.properties -Dlog4j.configuration=file:/kafka/log4j.properties -cp /kafka/logging/*:/kafka/*"
say() { echo "kafka $(date +%T).00 INFO  ==> $1" >&2; }
if [ -e /kafka/voters ]; then
  # As in Bitnami's image, the storage tool runs at each start, and its errors are lost.
  say 'Welcome to the Bitnami kafka container'
  say '** Starting Kafka setup **'
  say 'Formatting storage directories to add metadata...'
  $run kafka.tools.StorageTool format --cluster-id="$(cat /kafka/cluster.id)" --config "$1" --ignore-formatted \
    --initial-controllers="$(cat /kafka/voters)" >/dev/null 2>&1
  say '** Starting Kafka **'
elif [ ! -e "$(sed -n 's/^metadata.log.dir=//p' "$1")/meta.properties" ]; then
  $run kafka.tools.StorageTool format --cluster-id="$(cat /kafka/cluster.id)" --config "$1" --ignore-formatted
fi
# shellcheck disable=SC2086 # Several words.
exec $run kafka.Kafka "$1"
