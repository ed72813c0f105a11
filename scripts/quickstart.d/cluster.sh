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
  local number slaves=() secrets=()
  for ((number = 2; number <= nodes; number++)); do
    slaves+=("$LAB_NET.$number")
    init_slave "h$number"
  done
  lab exec h1 bash -c 'test -e /etc/krillmanager/krillmanager.yaml ||
    { mkdir -p /etc/krillmanager && cat >/etc/krillmanager/krillmanager.yaml && sync -f /etc; }' < <(configuration)
  quietly_on h1 open-cluster-ports
  local init=(krillmanager "--slave-ips=$(IFS=, && printf '%s' "${slaves[*]}")" init)
  # An operator would paste them at the master's questions.
  if ((${#secrets[@]} > 0)); then
    printf '%s\n' "${secrets[@]}" | lab exec h1 install -m 600 /dev/stdin /run/join-secrets
    init+=(--join-secret-file=/run/join-secrets)
  fi
  say "h1: ${init[*]}"
  lab exec h1 "${init[@]}" 2>&1 | shorten_progress
}

# Leaves out the plan and the single steps, except for those that take long. Errors and warnings stay.
shorten_progress() {
  sed --unbuffered -E '
    /^ *[0-9]+[.] /d
    /^\[/ { /✗|test bed|✓.*\(([3-9]|[0-9]{2,})[.][0-9] s\)$/!d; }'
}

# Adds the join secret that it prints to "secrets". A member needs none.
init_slave() {
  local said
  ! lab exec "$1" test -e /var/lib/krillmanager/local/cluster.json || return 0
  quietly_on "$1" open-cluster-ports
  say "$1: krillmanager --slave=1 init"
  said=$(lab exec "$1" krillmanager --slave=1 init 2>&1) || fail "krillmanager has failed on $1" "$said"
  [[ ! $said =~ Join\ secret:\ ([0-9a-f]+) ]] || secrets+=("${BASH_REMATCH[1]}")
}

# quietly_on HOST COMMAND…: names the command, and shows its output only if it fails.
quietly_on() {
  local said
  say "$1: ${*:2}"
  said=$(lab exec "$@" 2>&1) || fail "$2 has failed on $1" "$said"
}
