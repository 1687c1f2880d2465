# Shared by the tools of this folder, which source it: finds Java and the jars.
# shellcheck shell=bash

# Prints the installation's folder: the one above the script's own, symbolic links followed.
recovery_home() {
  local source=$1 folder
  while [[ -L $source ]]; do
    folder=$(cd -P "$(dirname "$source")" && pwd)
    source=$(readlink "$source")
    [[ $source == /* ]] || source=$folder/$source
  done
  (cd -P "$(dirname "$source")/.." && pwd)
}

recovery_refuse() {
  echo "$1" >&2
  exit 2
}

# Sets recovery_command: Java with its flags, the class path and the main class. Arguments: the installation's folder, the
# main class, and the collector: Serial starts soonest, G1 never stops a screen for long.
# The environment of a broker is left aside on purpose (KAFKA_OPTS, JMX_PORT, JAVA_TOOL_OPTIONS ...): its agents and ports
# are taken by the broker beside which this runs.
recovery_prepare() {
  local home=$1 main=$2 collector=${3:-Serial} lib=$1/lib jars java version
  # In a checkout the build has filled this one.
  [[ -d $lib ]] || lib=$home/console/target/lib
  jars=("$lib"/console-*.jar)
  [[ -r ${jars[0]} ]] || recovery_refuse "Not built yet: run  mvn -DskipTests package  in $home"

  unset JAVA_TOOL_OPTIONS _JAVA_OPTIONS JDK_JAVA_OPTIONS
  if [[ -n ${JAVA_HOME:-} ]]; then
    java=$JAVA_HOME/bin/java
    [[ -x $java ]] || recovery_refuse "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it."
  else
    java=$(command -v java) || recovery_refuse "No java found: set JAVA_HOME to a JDK or JRE 17 or newer, or put java on the PATH."
  fi
  version=$(recovery_java_version "$java")
  if [[ ! $version =~ ^[0-9]+$ ]] || ((version < 17)); then
    recovery_refuse "Java 17 or newer is needed, but $java is ${version:+version }${version:-of an unknown version}."
  fi

  # The archive of loaded classes shortens a start. Java uses it where it fits this Java and these jars; logging is
  # off, so that Java never writes to standard output by itself when it does not.
  local archive=$lib/recovery.jsa class_path
  [[ -r $archive ]] || archive=
  class_path=$(recovery_class_path "$lib")${KAFKA_RECOVERY_CLASSPATH:+:$KAFKA_RECOVERY_CLASSPATH}
  # The user's options come last: of two values Java takes the later one.
  set -f
  # shellcheck disable=SC2206 # Several options in one variable.
  recovery_command=("$java" ${KAFKA_RECOVERY_HEAP_OPTS:--Xmx512m}
    -XX:TieredStopAtLevel=1 "-XX:+Use${collector}GC" -XX:-UsePerfData -Xlog:disable
    -Xshare:auto ${archive:+"-XX:SharedArchiveFile=$archive"} -Djdk.console=java.base -Drecovery.home="$home"
    -Drecovery.host="${HOSTNAME:-}"
    ${KAFKA_RECOVERY_OPTS:-} -cp "$class_path" "$main")
  set +f
}

# Prints the class path. Always in the same order: the archive of loaded classes is bound to it.
recovery_class_path() {
  local LC_ALL=C IFS=: jars
  jars=("$1"/*.jar)
  echo "${jars[*]}"
}

# Prints Java's major version. The release file of a JDK says it without the cost of starting one.
recovery_java_version() {
  local java=$1 real release line
  real=$(readlink -f "$java" 2>/dev/null || echo "$java")
  release=$(dirname "$(dirname "$real")")/release
  if [[ -r $release ]]; then
    line=$(grep -m1 '^JAVA_VERSION=' "$release" || true)
  else
    line=$("$java" -version 2>&1 | grep -m1 'version "' || true)
  fi
  line=${line#*\"}
  line=${line#1.}
  echo "${line%%[!0-9]*}"
}
