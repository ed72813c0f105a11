# The bridge, and one cable (veth) per host.

# If a machine was booted with "ipv6.disable=1", its hosts have no IPv6.
has_ipv6() { [[ -e /proc/net/if_inet6 ]]; }

has_link() { [[ -e /sys/class/net/$1 ]]; }

make_bridge() {
  if ! has_link "$bridge"; then
    # Otherwise it takes the lowest MAC address of its ports, and is unreachable when that host dies.
    ip link add "$bridge" address "02:${lab_id:0:2}:${lab_id:2:2}:${lab_id:4:2}:00:fe" \
      type bridge stp_state 0 forward_delay 0 mcast_snooping 0
  fi
  ip address replace "$LAB_NET.254/24" dev "$bridge"
  ! has_ipv6 || ip address replace "${LAB_NET6}fe/64" dev "$bridge" nodad
  close_bridge
  ip link set "$bridge" up
  warn_of_filtered_bridges
}

# Hosts reach each other, and this machine at its addresses in the lab. They reach nothing else,
# whatever this machine forwards. They get no error either, as behind a firewall.
close_bridge() {
  nft -f - <<RULES || fail 'cannot close the lab with nftables'
table inet $bridge
delete table inet $bridge
table inet $bridge {
  chain forward {
    type filter hook forward priority filter - 1
    iifname $bridge oifname != $bridge drop
  }
  chain input {
    type filter hook input priority filter - 1
    iifname $bridge ip daddr != $LAB_NET.0/24 drop
    iifname $bridge ip6 daddr != { $LAB_NET6/64, fe80::/10, ff02::/16 } drop
  }
}
RULES
}

# br_netfilter sends bridged frames through the machine's FORWARD chain. Docker's policy there is
# DROP.
warn_of_filtered_bridges() {
  local switch=/proc/sys/net/bridge/bridge-nf-call-iptables
  [[ -e $switch && $(contents "$switch") == 1 ]] || return 0
  [[ $(iptables -S FORWARD 2>/dev/null | head -1) == '-P FORWARD DROP' ]] || return 0
  say "! this machine's firewall may drop what hosts send each other (br_netfilter, FORWARD is DROP)"
  say "  if hosts cannot reach each other: iptables -I FORWARD -i $bridge -o $bridge -j ACCEPT"
}

remove_link() { ! has_link "$1" || ip link delete "$1" 2>/dev/null || ! has_link "$1"; }

remove_links() {
  local path
  for path in /sys/class/net/km"$lab_id"h*; do [[ ! -e $path ]] || remove_link "${path##*/}"; done
  remove_link "$bridge"
  nft delete table inet "$bridge" 2>/dev/null || true
}

# Sets the machine's end down. The host loses its carrier and keeps its addresses, as with a pulled
# cable. The link of a host that is just ending may vanish at any moment.
unplug() {
  local link error
  link=$(host_link "$1")
  error=$(ip link set "$link" down 2>&1) || ! has_link "$link" || fail "cannot take the link of $1 down" "$error"
}

plug_in() { ip link set "$(host_link "$1")" up; }

is_plugged_in() {
  local flags
  read -r flags <"/sys/class/net/$(host_link "$1")/flags" 2>/dev/null || return 1
  ((flags & 1))
}
