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

# Java decodes arguments and file names by the locale, and loses all but ASCII under C or a locale that is not installed.
# So it gets a UTF-8 locale; what it prints still follows the user's. Arguments: those of the tool.
recovery_use_utf8() {
  local name
  case $(locale charmap 2>&1) in
    UTF-8) return ;;
    '' | *' '* | ANSI_X3.4-1968 | *ASCII) ;;
    # File names are in that charset, such as ISO-8859-1, but printed commands have names in UTF-8.
    *) recovery_is_utf8 "$*" || return 0 ;;
  esac
  for name in C.UTF-8 en_US.UTF-8; do
    if recovery_has_locale "$name" 2>/dev/null; then
      export KAFKA_RECOVERY_TERMINAL_LOCALE=${KAFKA_RECOVERY_TERMINAL_LOCALE:-${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}}
      export LC_ALL=$name
      return
    fi
  done
}

# Succeeds if this UTF-8 locale is installed: only then are two bytes one letter.
recovery_has_locale() {
  local LC_ALL=$1 letter=$'\303\274'
  ((${#letter} == 1))
}

# Succeeds if the text is UTF-8, and more than ASCII.
recovery_is_utf8() {
  ! iconv -f ASCII -t UTF-8 <<<"$1" &>/dev/null && iconv -f UTF-8 -t UTF-8 <<<"$1" &>/dev/null
}

recovery_use_utf8 "$@"

# shellcheck source=bin/class-archive.bash
source "${BASH_SOURCE[0]%/*}/class-archive.bash"

# Sets recovery_command: Java with its flags, the class path and the main class. Arguments: the installation's folder, the
# main class, and the collector: Serial starts soonest, G1 never stops a screen for long.
# The environment of a broker is left aside on purpose (KAFKA_OPTS, JMX_PORT, JAVA_TOOL_OPTIONS ...): its agents and ports
# are taken by the broker beside which this runs.
# Only the login settings of KAFKA_OPTS are passed on.
recovery_prepare() {
  local home=$1 main=$2 collector=${3:-Serial} word login=()
  recovery_locate "$home"
  recovery_find_archive "$home"
  recovery_find_commands "$home"

  set -f
  for word in ${KAFKA_OPTS:-}; do
    case $word in
      -Djava.security.auth.login.config=* | -Djava.security.krb5.* | -Dsun.security.krb5.* | -Dsun.security.jgss.* | \
        -Djavax.security.auth.* | -Dorg.apache.kafka.sasl.oauthbearer.allowed.*) login+=("$word") ;;
    esac
  done
  # Logging is off so that Java never writes to standard output by itself. The user's options come last: of two values Java
  # takes the later one. The archive stays at the address that it was built for: moving it rewrites most of its pages.
  # shellcheck disable=SC2206,SC2034 # Several options in one variable; the caller runs the command.
  recovery_command=("${recovery_java[@]}" ${KAFKA_RECOVERY_HEAP_OPTS:--XX:MaxRAMPercentage=50 -XX:ErgoHeapSizeLimit=2g}
    -XX:TieredStopAtLevel=1 "-XX:+Use${collector}GC" -XX:MetaspaceSize=96m -XX:-UsePerfData -Xlog:disable
    -Xshare:auto ${recovery_archive:+"-XX:SharedArchiveFile=$recovery_archive" -XX:+VerifySharedSpaces}
    -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0
    -Djdk.console=java.base -Drecovery.home="$home" -Drecovery.bin="$recovery_bin" -Drecovery.host="${HOSTNAME:-}" ${login[@]+"${login[@]}"}
    ${KAFKA_RECOVERY_OPTS:-} -cp "$recovery_jars${KAFKA_RECOVERY_CLASSPATH:+:$KAFKA_RECOVERY_CLASSPATH}" "$main")
  set +f
}

# Sets recovery_bin, the folder with which printed commands begin: bin in the installation's own folder, nothing if the PATH
# leads to this installation's commands, or else the full path. Argument: the installation's folder.
recovery_find_commands() {
  local name folder folders
  recovery_bin=bin
  [[ ! . -ef $1 ]] || return 0
  recovery_bin=$1/bin
  IFS=: read -r -a folders <<<"${PATH:-/}"
  for name in kafka-recovery kafka-recovery-console kafka-unclean-recovery.sh kafka-elect-leaders.sh kafka-salvage kafka-repair; do
    for folder in "${folders[@]}"; do
      [[ ! -x ${folder:-.}/$name ]] || break
    done
    [[ ${folder:-.}/$name -ef $1/bin/$name ]] || return 0
  done
  recovery_bin=
}

# Sets recovery_lib (the folder of the jars), recovery_jars (their class path) and recovery_java (Java with the flags that its
# version needs). Argument: the installation's folder.
recovery_locate() {
  local home=$1 lib=$1/lib jars java version
  # In a checkout the build has filled this one.
  [[ -d $lib ]] || lib=$home/console/target/lib
  jars=("$lib"/console-*.jar)
  [[ -r ${jars[0]} ]] || recovery_refuse "Not built yet: run  mvn -DskipTests package  in $home"

  unset JAVA_TOOL_OPTIONS _JAVA_OPTIONS JDK_JAVA_OPTIONS
  if [[ -x $home/runtime/bin/java ]]; then
    java=$home/runtime/bin/java
  elif [[ -n ${JAVA_HOME:-} ]]; then
    java=$JAVA_HOME/bin/java
    [[ -x $java ]] || recovery_refuse "JAVA_HOME is $JAVA_HOME, but there is no bin/java in it."
  else
    java=$(command -v java) || recovery_refuse "No java found: set JAVA_HOME to a JDK or JRE 17 or newer, or put java on the PATH."
  fi
  version=$(recovery_java_version "$java")
  if [[ ! $version =~ ^[0-9]+$ ]] || ((version < 17)); then
    recovery_refuse "Java 17 or newer is needed, but $java is ${version:+version }${version:-of an unknown version}."
  fi

  recovery_lib=$lib
  recovery_jars=$(recovery_class_path "$lib")
  recovery_java=("$java")
  # The compression libraries load native code, and Java 24 and newer warn unless that is allowed.
  ((version < 24)) || recovery_java+=(--enable-native-access=ALL-UNNAMED)
}

# Prints the class path. Always in the same order: the archive of loaded classes is bound to it.
recovery_class_path() {
  local LC_ALL=C IFS=: jars=() jar name versions
  for jar in "$1"/*.jar; do
    name=${jar##*/}
    versions=("$1/${name%%-[0-9]*}"-[0-9]*.jar)
    # A release that was unpacked over an earlier one leaves that one's jars, which would come first.
    if ((${#versions[@]} <= 1)) || [[ $jar == "$(printf '%s\n' "${versions[@]}" | sort -V | tail -n 1)" ]]; then
      jars+=("$jar")
    fi
  done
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
