# Installs the release on all hosts in parallel, with its own install script.

archive() { printf '%s' "$root"/dist/krillmanager-*.tar.gz; }

# The release in dist/, e.g. 1.0.0-0123456789ab
built_release() {
  local version sum
  version=$(basename "$(archive)" .tar.gz)
  sum=$(sha256sum "$root/dist/krillmanager")
  printf '%s-%s' "${version#krillmanager-}" "${sum:0:12}"
}

install_everywhere() {
  local release host number pids=()
  release=$(built_release)
  say "installing $release on each host"
  for ((number = 1; number <= nodes; number++)); do
    install_on "h$number" "$release" &
    pids+=($!)
  done
  for host in "${pids[@]}"; do wait "$host"; done
}

# Does nothing if the host already has this release.
install_on() {
  [[ $(lab exec "$1" readlink /opt/krillmanager/current) != "$2" ]] || return 0
  lab exec "$1" bash -ec 'rm -rf /root/release; mkdir /root/release; tar -xzf - -C /root/release
    /root/release/*/install >/root/install.log; rm -rf /root/release' <"$(archive)" ||
    fail "cannot install on $1" "see: scripts/lab exec $1 cat /root/install.log"
}
