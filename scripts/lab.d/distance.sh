# delay and loss: a long or bad cable between a host and the bridge. They last until they are set to 0.
# Not every kernel has netem. So the frames leave the kernel by a tap, and pass VDE's wirefilter:
#   host ─ near bridge ─ tap ─ vde_switch ─ wirefilter ─ tap ─ the lab's bridge

lab_delay() { set_cable delay 'milliseconds that each round trip takes longer' "$@"; }
lab_loss() { set_cable loss 'percent of the frames that are lost, in each direction' "$@"; }

cable_dir() { printf '%s' "/run/krillmanager-lab-$lab_id-cables/$1"; }
cable_link() { printf '%s' "$1$lab_id$2"; }

# set_cable WHAT MEANING HOST NUMBER
set_cable() {
  local what=$1 host=${3-} value=${4-} dir
  need_host "$host"
  [[ $# -eq 4 && $value =~ ^[0-9]{1,4}(\.[0-9]{1,2})?$ ]] || wrong_usage "$what takes a host and the $2; 0 ends it"
  [[ $what != loss || ${value%.*} -lt 100 ]] || wrong_usage 'loss takes less than 100; see "cut"'
  command -v wirefilter >/dev/null || fail 'wirefilter is missing' 'run scripts/bootstrap'
  dir=$(cable_dir "$host")
  mkdir -p "$dir"
  echo "$value" >"$dir/$what"
  local delay loss
  delay=$(cat "$dir/delay" 2>/dev/null || echo 0) loss=$(cat "$dir/loss" 2>/dev/null || echo 0)
  # Meanwhile the host is near, so that no frame is lost.
  shorten_cable "$host"
  [[ $delay$loss =~ ^[0.]+$ ]] || lengthen_cable "$host" "$delay" "$loss"
}

lengthen_cable() {
  local dir near tap half
  dir=$(cable_dir "$1") near=$(cable_link kn "$1")
  half=$(awk "BEGIN { print $2 / 2 }")
  ip link add "$near" up type bridge forward_delay 0 mcast_snooping 0
  for tap in ka kb; do
    ip tuntap add "$(cable_link $tap "$1")" mode tap
    ip link set "$(cable_link $tap "$1")" up txqueuelen 10000
  done
  ip link set "$(cable_link ka "$1")" master "$near"
  ip link set "$(cable_link kb "$1")" master "$bridge"
  # Above the hosts' own work, or a busy machine would add to the delay.
  nice -n -15 vde_switch --daemon --hub --tap "$(cable_link ka "$1")" --sock "$dir/switch" \
    --pidfile "$dir/switch.pid" </dev/null >"$dir/log" 2>&1
  nice -n -15 setsid -f sh -c 'echo $$ >"$1"; shift; sleep infinity | wirefilter "$@"' sh "$dir/filter.pid" \
    -v "$dir/switch:tap://$(cable_link kb "$1")" -d "$half" -l "$3" </dev/null >>"$dir/log" 2>&1
  for _ in {1..100}; do
    [[ $(<"/sys/class/net/$(cable_link kb "$1")/carrier") == 0 ]] || break
    sleep 0.05
  done
  ! has_link "$(host_link "$1")" || ip link set "$(host_link "$1")" master "$near"
}

shorten_cable() {
  local dir kind
  dir=$(cable_dir "$1")
  ! has_link "$(host_link "$1")" || ip link set "$(host_link "$1")" master "$bridge"
  [[ ! -s $dir/switch.pid ]] || kill "$(<"$dir/switch.pid")" 2>/dev/null || true
  [[ ! -s $dir/filter.pid ]] || kill -- "-$(<"$dir/filter.pid")" 2>/dev/null || true
  for kind in ka kb kn; do remove_link "$(cable_link $kind "$1")"; done
  rm -rf "$dir"/{switch,switch.pid,filter.pid}
}

remove_cables() {
  local dir
  for dir in "$(cable_dir '')"h*; do [[ ! -d $dir ]] || shorten_cable "${dir##*/}"; done
  rm -rf "$(cable_dir '')"
}
