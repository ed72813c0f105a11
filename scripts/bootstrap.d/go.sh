# Go builds the test version of a certificate authority (scripts/go-tool), once on each machine.

install_go() {
  if command -v go >/dev/null || [[ -x $cache/pebble-2.10.3/bin/pebble ]]; then return; fi
  apt_install golang-go || say '! cannot install golang-go: the tests of public certificates will fail'
}
