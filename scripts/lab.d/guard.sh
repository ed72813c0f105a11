# guard [ADDRESS…]: without its bridge, a lab's addresses follow the machine's default route, where
# they may belong to somebody else.
#
# Invariant: while the caller's process group has a process, this machine sends to these addresses
# only through a lab. The group includes the programs that a crashed test has left. The guard ends
# with it, because the machine may need these networks for itself.

lab_guard() {
  local address group is_new='' elements=''
  group=$(contents /proc/$$/stat)
  read -r _ _ group _ <<<"${group##*) }"
  guard_table="inet kmguard$group"
  for address in "$LAB_NET.0/24" "$LAB_NET6/64" "$@"; do
    [[ $address =~ ^[0-9a-fA-F]*[:.][0-9a-fA-F:./]+$ ]] || wrong_usage "guard takes IP addresses, got \"$address\""
    elements+="add element $guard_table $([[ $address == *:* ]] && echo ipv6 || echo ipv4) { $address };"
  done
  nft "list table $guard_table" &>/dev/null || is_new=yes
  { [[ -z $is_new ]] || guard_rules; echo "$elements"; } | nft -f - ||
    fail "cannot guard the lab's addresses with nftables" 'run scripts/bootstrap hosts'
  [[ -z $is_new ]] || lift_guard_after "$group"
}

guard_rules() {
  cat <<RULES
table $guard_table {
  set ipv4 { type ipv4_addr; flags interval; }
  set ipv6 { type ipv6_addr; flags interval; }
  chain output {
    type filter hook output priority filter
    oifname "lo" accept
    oifname "kmb*" accept
    ip daddr @ipv4 reject with icmpx no-route
    ip6 daddr @ipv6 reject with icmpx no-route
  }
}
RULES
}

# In a session of its own, so that Ctrl-C does not lift the guard while the caller still cleans up.
lift_guard_after() {
  setsid --fork env --chdir=/ bash -c 'trap "nft delete table $2" EXIT; while kill -0 -- "-$1"; do sleep 1; done' \
    lab-guard "$1" "$guard_table" </dev/null &>/dev/null
}
