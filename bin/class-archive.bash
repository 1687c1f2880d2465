# Finds and builds Java's class-data archive, which shortens every start. An archive only fits the Java and the jars that it was
# built from, so it cannot be shipped. Sourced by launcher.bash; call recovery_locate first. See docs/setup/install.md.
# shellcheck shell=bash disable=SC2154 # recovery_locate sets the variables.

# Prints the archive's file name, which changes with the build, the jars' place and time, and Java.
recovery_archive_name() {
  local LC_ALL=C build java sum format=(-c '%n %s %Y')
  read -r build <"$recovery_lib/classes.list"
  java=$(readlink -f "${recovery_java[0]}")
  local files=("$recovery_lib"/*.jar "$java" "${java%/bin/java}/lib/modules")
  [[ $OSTYPE != darwin* ]] || local PATH=/usr/bin format=(-f '%N %z %m')
  sum=$(cksum <<<"$build $(stat -L "${format[@]}" "${files[@]}" 2>/dev/null)")
  echo "classes-${sum%% *}.jsa"
}

# Prints the user's cache folder and creates it. Fails if there is none that the user owns: an archive is executable code.
recovery_cache() {
  local base=${XDG_CACHE_HOME:-}
  if [[ $base != /* ]]; then
    [[ -O ${HOME:-} ]] || return 1
    base=$HOME/.cache
  fi
  local folder=$base/kafka-recovery-console
  [[ -d $folder ]] || (umask 077 && mkdir -p "$folder") 2>/dev/null || return 1
  # Java reads a colon as the separator of two archives.
  [[ -O $folder && $folder != *:* ]] && echo "$folder"
}

# Sets recovery_archive, or leaves it empty and has one built for later runs. Argument: the installation's folder.
# shellcheck disable=SC2034 # The launcher uses it.
recovery_find_archive() {
  local name cache
  recovery_archive=
  [[ ${KAFKA_RECOVERY_CLASS_ARCHIVE:-} != off && -r $recovery_lib/classes.list ]] || return 0
  name=$(recovery_archive_name 2>/dev/null) || return 0
  if [[ -r $recovery_lib/$name ]]; then
    recovery_archive=$recovery_lib/$name
  elif [[ $recovery_lib == "$1/lib" ]] && cache=$(recovery_cache); then
    if [[ -O $cache/$name ]]; then
      recovery_archive=$cache/$name
    elif [[ -w $cache ]]; then
      (recovery_build_after_exit "$cache/$name" &) </dev/null >/dev/null 2>&1
    fi
  fi
}

# Builds an archive once the tool has ended, so that it takes neither processor time nor memory from a recovery.
recovery_build_after_exit() {
  local archive=$1 descriptor
  trap '' HUP
  cd /
  # The caller may be waiting for a pipe to close or a lock to be released.
  for descriptor in /dev/fd/*; do
    descriptor=${descriptor##*/}
    [[ ! $descriptor =~ ^[0-9]+$ ]] || ((descriptor < 3)) || eval "exec $descriptor>&-"
  done
  while kill -0 $$; do sleep 1; done
  # A failed build leaves its lock, so it is retried at most once an hour.
  find "${archive%/*}" -maxdepth 1 \( -name 'classes-*.jsa.*' -mmin +60 -o -name 'classes-*.jsa' -mtime +30 \) -delete || true
  [[ ! -e $archive && ! -e $recovery_lib/${archive##*/} ]] || return 0
  ln -s background "$archive.lock" && recovery_build_archive "$archive" recovery_run_unless_prepared "$archive.lock" || return 1
  [[ $(readlink "$archive.lock") != background ]] || rm -f "$archive.lock"
}

# Runs a command at the lowest priority, and ends it if prepare takes the lock. Arguments: the lock and the command.
recovery_run_unless_prepared() {
  nice -n 19 "${@:2}" &
  while kill -0 $!; do
    [[ $(readlink "$1") == background ]] || kill $!
    sleep 0.2
  done
  wait $!
}

# Takes the lock of a build for this process. It waits for another prepare, and displaces a build in the background.
recovery_lock_for_prepare() {
  local holder
  until ln -s $$ "$1" 2>/dev/null; do
    # Where no lock can be made, the build goes ahead without one.
    holder=$(readlink "$1") || return 0
    if [[ $holder =~ ^[0-9]+$ ]] && kill -0 "$holder" 2>/dev/null && [[ -z $(find "$1" -mmin +5) ]]; then
      sleep 0.2
    else
      rm -f "$1" || return 0
    fi
  done
}

# Builds an archive. Other runs see it only when it is complete. Arguments: the archive, and a command that runs Java, if any.
recovery_build_archive() {
  local part=$1.$$
  if "${@:2}" "${recovery_java[@]}" -Xshare:dump -Xmx256m -XX:+UseG1GC -XX:-UsePerfData -XX:ErrorFile=/dev/null \
    -XX:SharedClassListFile="$recovery_lib/classes.list" -XX:SharedArchiveFile="$part" -cp "$recovery_jars"; then
    mv -f "$part" "$1"
  else
    rm -f "$part"
    return 1
  fi
}
