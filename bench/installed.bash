# Shared by the benchmarks that measure the tarball. Sets home (the checkout), work (a temporary folder that the caller removes)
# and installed (the unpacked tarball), and keeps the user's settings, journals and cache out of the measurement.
# shellcheck shell=bash

home=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
tarballs=("$home"/dist/target/kafka-recovery-console-*.tar.gz)
if [[ ! -r ${tarballs[0]} ]]; then
  echo "Not built yet: run  mvn -DskipTests -Ptests package  in $home" >&2
  exit 2
fi
work=$(cd -P "$(mktemp -d)" && pwd)
installed=$work/installed
mkdir "$installed"
tar -xzf "${tarballs[0]}" -C "$installed" --strip-components 1
export XDG_CACHE_HOME=$work/cache XDG_CONFIG_HOME=$work/config XDG_STATE_HOME=$work/state
