# outside HOST CMD…: runs a command on this machine, as a client for which the lab's names point to that host.

lab_outside() {
  need_host "${1-}"
  local names
  names=$(printf '127.0.0.1 localhost\n%s krill.lab rrdp.lab rsync.lab' "$(host_ip "$1")")
  shift
  [[ $# -gt 0 ]] || wrong_usage 'outside needs a command'
  lab_guard
  # The workspace's own Node comes first, because the machine's may be too old for the client.
  export PATH=${lab_program%/scripts/lab}/node_modules/.bin:$PATH no_proxy=lab
  # shellcheck disable=SC2016
  exec unshare --mount --propagation private bash -c '
    file=$(mktemp) && echo "$1" >"$file" && chmod 644 "$file" && mount --bind "$file" /etc/hosts && rm "$file" &&
      exec "${@:2}"' outside "$names" "$@"
}
