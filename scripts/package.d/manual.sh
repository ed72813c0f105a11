# Manual pages and shell completion. krillmanager prints its own. Those of the small commands come from their --help.

# A command of the unpacked release, under its own name.
call() {
  bash -c 'exec -a "$0" "$@"' "$1" "$release/krillmanager" "${@:2}"
}

# from_definitions ROOT: krillmanager's own page and scripts.
from_definitions() {
  local main=(node_modules/node-linux-*/bin/node --disable-warning=ExperimentalWarning packages/cli/src/main.ts)
  mkdir -p "$1"/usr/share/{man/man8,bash-completion/completions,zsh/vendor-completions}
  "${main[@]}" man-page >"$1/usr/share/man/man8/krillmanager.8"
  "${main[@]}" completion bash >"$1/usr/share/bash-completion/completions/krillmanager"
  "${main[@]}" completion zsh >"$1/usr/share/zsh/vendor-completions/_krillmanager"
}

# manual NAME: prints its page.
manual() {
  printf '.TH %s 8 "" "Krill Manager %s" "System administration"\n' "${1^^}" "$version"
  printf '.SH NAME\n%s \\- %s\n.SH DESCRIPTION\n' "$1" "$(purpose "$1")"
  case $1 in
    krillc) call krillmanager help krillc | as_written ;;
    *) call "$1" --help | as_written ;;
  esac
  printf '.SH SEE ALSO\nThe manual is in /opt/krillmanager/current/docs.\n'
}

purpose() {
  case $1 in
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
  call "$1" --help | options
  [ "$1" != krillsync ] || printf 'accept\nverify\n'
}

options() { grep -o -- '--[a-z][a-z-]*[a-z]'; }
