# shellcheck shell=bash

# Installs the Debian packages that the tests use and a bare machine may lack.
install_tools() {
  local entry missing=()
  for entry in tmux kcat shellcheck busybox zsh fish pgrep:procps ssh:openssh-client /usr/sbin/sshd:openssh-server setpriv:util-linux; do
    command -v "${entry%:*}" >/dev/null || missing+=("${entry#*:}")
  done
  if ((${#missing[@]})); then
    apt-get update -q
    apt-get install -q -y "${missing[@]}"
  fi
}
