# Manual pages and shell completion, from what the commands say for --help.

# A command of the unpacked release, under its own name.
call() {
  bash -c 'exec -a "$0" "$@"' "$1" "$release/krillmanager" "${@:2}"
}

# The commands of krillmanager that have options of their own.
commands() {
  call krillmanager --help | sed -n '/^Commands.*:$/,/^$/s/^  \([a-z]\{1,\}\) .*/\1/p'
}

# manual NAME: prints its page.
manual() {
  local command
  printf '.TH %s 8 "" "Krill Manager %s" "System administration"\n' "${1^^}" "$version"
  printf '.SH NAME\n%s \\- %s\n.SH DESCRIPTION\n' "$1" "$(purpose "$1")"
  case $1 in
    krillmanager)
      call krillmanager --help | as_written
      for command in $(commands); do
        printf '.SH "KRILLMANAGER %s"\n' "${command^^}"
        call krillmanager help "$command" | as_written
      done
      ;;
    krillc) call krillmanager help krillc | as_written ;;
    *) call "$1" --help | as_written ;;
  esac
  printf '.SH SEE ALSO\nThe manual is in /opt/krillmanager/current/docs.\n'
}

purpose() {
  case $1 in
    krillmanager) echo 'run Krill, NGINX and rsyncd on a cluster of servers' ;;
    krillc) echo "Krill's own command line, connected to the Krill of this cluster" ;;
    open-cluster-ports) echo 'open the ports that the servers of a cluster need' ;;
  esac
}

as_written() {
  echo .nf
  sed -e 's/\\/\\e/g' -e 's/-/\\-/g' -e "s/^[.']/\\\\\\&&/"
  echo .fi
}

# completion COMMAND ROOT FILE: completes its commands and options, else names of files.
completion() {
  local file=$2/usr/share/bash-completion/completions/$3
  mkdir -p "${file%/*}"
  printf 'complete -o default -W "%s" %s\n' "$(words "$1" | sort -u | paste -sd' ')" "$1" >"$file"
}

words() {
  local command
  call "$1" --help | options
  case $1 in
    krillsync) printf 'accept\nverify\n' ;;
    krillmanager)
      commands
      for command in $(commands); do call krillmanager help "$command" | options; done
      ;;
  esac
}

options() { grep -o -- '--[a-z][a-z-]*[a-z]'; }
