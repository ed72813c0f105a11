# shellcheck shell=bash disable=SC2154
# Go builds the programs of scripts/go-tool, once on each machine.

install_go() {
  if command -v go >/dev/null || [[ $EUID -ne 0 && -x $cache/pebble-2.10.3+patient/bin/pebble ]]; then return; fi
  apt_install golang-go || say '! cannot install golang-go: scripts/package --release and the tests of ACME will fail'
}
