# The cable and the power switch of one host.

lab_cut() {
  need_host "$@"
  take_lock
  unplug "$1"
}

lab_join() {
  need_host "$@"
  take_lock
  has_link "$(host_link "$1")" || fail "$1 is off" "run \"scripts/lab boot $1\""
  plug_in "$1"
}

# Cables go first, then disks, then processes. So no host tells another one of its disk's errors,
# and no unmount writes what was still in memory.
lab_kill() {
  local host
  need_host "${1-}"
  for host in "$@"; do need_host "$host"; done
  take_lock
  for host in "$@"; do unplug "$host"; done
  for host in "$@"; do ! is_booted "$host" || cut_disk "$host"; done
  for host in "$@"; do end_host "$host"; done
  for host in "$@"; do await_detached "$host"; done
}

lab_boot() {
  need_host "$@"
  take_lock
  find_host_pid "$1"
  [[ -z $host_pid ]] || fail "$1 is running already"
  make_bridge
  start_host "$1"
  await_ready "$1"
  say "$1 is up"
}

lab_reboot() {
  need_host "$@"
  take_lock
  find_host_pid "$1"
  local before=$host_pid
  [[ -n $before ]] || fail "$1 is off" "run \"scripts/lab boot $1\""
  # The host may end before systemctl gets its answer.
  in_host "$1" systemctl --no-block reboot 2>/dev/null || true
  within "$ready_within_s" is_booted_anew "$1" "$before" || fail "$1 did not come back" "see $LAB_DIR/$1/console.log"
  await_ready "$1"
  say "$1 is up again"
}

is_booted_anew() { is_booted "$1" && [[ $host_pid != "$2" ]]; }
