# Builds a checkout when it is first used.
# shellcheck shell=bash

# Shows progress on standard error, and exits if the build fails. Arguments: the checkout, and modules separated by commas.
recovery_build() {
  local home=$1 command=(mvn -B -DskipTests -pl "$2" -am package)
  if ! command -v mvn >/dev/null; then
    echo "Not built yet, and there is no mvn on the PATH. Install Maven 3.10 and a JDK 17 or newer, or see $home/docs/setup/install.md." >&2
    exit 2
  fi
  echo "Not built yet. Building once: ${command[*]}" >&2
  # Standard input may be a log for the command that follows.
  if ! (set -o pipefail && cd "$home" && "${command[@]}" </dev/null 2>&1 | recovery_show_build >&2); then
    echo "The build failed. For all of its output, run  ${command[*]}  in $home" >&2
    exit 2
  fi
}

# Reduces Maven's output to its progress and its errors.
recovery_show_build() {
  local line downloads=0
  while IFS= read -r line; do
    case $line in
      '[INFO] Downloaded '*) ((++downloads % 50)) || echo "  $SECONDS s: downloaded $downloads files" ;;
      '[INFO] Compiling '*) line=${line#*Compiling } && echo "  $SECONDS s: compiling ${line%% with *}" ;;
      *'(class-data)'*) echo "  $SECONDS s: preparing a fast start" ;;
      '[INFO] BUILD SUCCESS') echo "  $SECONDS s: built" ;;
      '[ERROR] '?* | *JAVA_HOME*) echo "$line" ;;
    esac
  done
}
