#!/usr/bin/env bash
# Becomes a process in new user, mount, network, PID and UTS namespaces, and runs node.sh there once
# its caller has mapped the user IDs. Killing this process ends everything inside.
set -euo pipefail
# shellcheck disable=SC2016 # The inner shell expands it.
exec unshare --user --mount --net --pid --uts --fork --kill-child --keep-caps bash -c '
  until [[ $(</proc/self/gid_map) ]]; do sleep 0.1; done
  exec setpriv --reuid=0 --regid=0 --clear-groups --pdeathsig=KILL bash "$@"' bash "$1/node.sh" "$@"
