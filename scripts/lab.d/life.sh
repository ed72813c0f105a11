# Starts a host's keeper, waits until the host is ready, and ends all its processes.

start_host() {
  mkdir -p "$LAB_DIR/$1" "$LAB_DIR/shared"
  end_host "$1"
  make_disk "$1"
  choose_base "$1"
  await_detached "$1"
  make_cgroups "$1"
  rm -f "$LAB_DIR/$1/ended"
  start_keeper "$1"
  within "$step_within_s" is_started "$1" || true
  is_booted "$1" || fail_boot "$1"
}

# systemd has no console here, so its own last words are lost.
fail_boot() {
  local version why
  version=$(chroot "$(base_of "$1")" /lib/systemd/systemd --version | awk 'NR == 1 { print $2 }')
  why=$(tail -3 "$LAB_DIR/$1/console.log")
  if [[ $version -ge 258 ]] && ! has_cgroup_v2_only; then
    why="its systemd $version needs cgroup v2, and this machine has v1: use an older LAB_BASE, or boot with v2"
  fi
  fail "$1 did not start" "${why:-its systemd $version has exited with code $(contents "$LAB_DIR/$1/ended")}"
}

# The keeper outlives this command, so it gets its own session, without terminal and lock. It joins
# its cgroup while this command still holds the lock. So "down" always finds it by one of the two.
start_keeper() (
  join_cgroups "$BASHPID" keepers
  export LAB_DIR LAB_NET LAB_NET6
  exec setsid --fork "$lab_parts/keeper" "$1" </dev/null >>"$LAB_DIR/$1/console.log" 2>&1 9>&-
)

# A host that ends during its start leaves this file, so the wait ends too.
is_started() { is_booted "$1" || [[ -e $LAB_DIR/$1/ended ]]; }

in_host() {
  local host=$1
  shift
  "$lab_program" exec "$host" "$@"
}

await_ready() {
  within "$ready_within_s" is_settled "$1" && within "$ready_within_s" has_daemons "$1" && return
  fail "$1 is not ready after $ready_within_s s" \
    "see: scripts/lab exec $1 systemctl --failed; scripts/lab exec $1 journalctl -b"
}

is_settled() {
  [[ ! -e $LAB_DIR/$1/ended ]] || fail_boot "$1"
  case $(in_host "$1" systemctl is-system-running --wait 2>/dev/null) in running | degraded) ;; *) return 1 ;; esac
}

has_daemons() {
  in_host "$1" sh -c 'docker version >/dev/null 2>&1 && gluster --mode=script pool list >/dev/null 2>&1'
}

# Kills all processes at once, like a power failure. The cable is cut first, so that no process can
# close its connections.
end_host() {
  unplug "$1"
  thaw_disk "$1"
  within "$step_within_s" has_no_processes "$1" ||
    fail "cannot end the processes of $1" "left: $(host_processes "$1" | tr '\n' ' ')"
  remove_link "$(host_link "$1")"
  remove_cgroups "$1"
  rm -f "$LAB_DIR/$1/pid"
}

# An interrupted drill may leave the file system frozen. Then no process that writes to it can end.
thaw_disk() {
  find_host_pid "$1"
  [[ -z $host_pid ]] || fsfreeze --unfreeze "/proc/$host_pid/root/var/lib/containerd" 2>/dev/null || true
}

# If pid 1 dies, the kernel kills all others. A frozen process dies only after it is thawed.
has_no_processes() {
  local left
  left=$(host_processes "$1")
  [[ -n $left ]] || return 0
  find_host_pid "$1"
  # shellcheck disable=SC2086
  kill -KILL ${host_pid:-$left} 2>/dev/null || true
  thaw_cgroup "$1"
  [[ -z $(host_processes "$1") ]]
}

freezer_of() {
  local root
  for root in $(cgroup_roots); do
    root=$(host_cgroup "$root" "$1")
    if [[ -e $root/freezer.state ]]; then echo "$root/freezer.state" && return; fi
    if [[ -e $root/cgroup.freeze ]] && has_cgroup_v2_only; then echo "$root/cgroup.freeze" && return; fi
  done
}

thaw_cgroup() {
  local file
  file=$(freezer_of "$1")
  case $file in
    */freezer.state) echo THAWED >"$file" ;;
    */cgroup.freeze) echo 0 >"$file" ;;
  esac
}
