# Runs our own commands as an operator would.

configuration() {
  cat <<YAML
# A test bed: Krill makes a trust anchor, ten CAs and a hundred ROAs by itself.
domains:
  krill: krill.lab
  rrdp: rrdp.lab
  rsync: rsync.lab
krill:
  mode: testbed
  cas: $cas
  roas: $((roas / cas))
tls:
  mode: private
YAML
}

form_cluster() {
  local number slaves=()
  for ((number = 2; number <= nodes; number++)); do
    slaves+=("$LAB_NET.$number")
    init_slave "h$number"
  done
  lab exec h1 bash -c 'test -e /etc/krillmanager/krillmanager.yaml ||
    { mkdir -p /etc/krillmanager && cat >/etc/krillmanager/krillmanager.yaml && sync -f /etc; }' < <(configuration)
  open_ports h1
  local init=(krillmanager "--slave-ips=$(IFS=, && printf '%s' "${slaves[*]}")" init)
  say "h1: ${init[*]}"
  lab exec h1 "${init[@]}" 2>&1 | shorten_progress
}

# Leaves out the plan and the single steps, except for those that take long. Errors and warnings stay.
shorten_progress() {
  sed --unbuffered -E '
    /^ *[0-9]+[.] /d
    /^\[/ { /✗|test bed|✓.*\(([3-9]|[0-9]{2,})[.][0-9] s\)$/!d; }'
}

# A host that is already a slave refuses the command, which is no error here.
init_slave() {
  ! lab exec "$1" systemctl is-active --quiet krillmanager-agent.service || return 0
  open_ports "$1"
  # It warns of a missing join secret, which the lab's closed network does not need.
  quietly_on "$1" krillmanager --slave=1 init
}

# Opens the ports only among the hosts, as the manual recommends.
open_ports() {
  local number peers=()
  for ((number = 1; number <= nodes; number++)); do peers+=("$LAB_NET.$number"); done
  quietly_on "$1" open-cluster-ports "--peers=$(IFS=, && printf '%s' "${peers[*]}")"
}

# quietly_on HOST COMMAND…: names the command, and shows its output only if it fails.
quietly_on() {
  local said
  say "$1: ${*:2}"
  said=$(lab exec "$@" 2>&1) || fail "$2 has failed on $1" "$said"
}
