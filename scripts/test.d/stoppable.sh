# A signal to scripts/test ends all that it has started. A process group would not do: tests start
# programs in sessions of their own, and the caller's group has processes that are not ours.

# Prints a process and its descendants. Each is frozen first, so that it starts no more.
freeze_tree() {
  local child
  kill -STOP "$1" 2>/dev/null || return 0
  echo "$1"
  grep -lsx "PPid:.$1" /proc/[0-9]*/status | cut -d/ -f3 | while read -r child; do freeze_tree "$child"; done
}

stop_run() {
  local signal=$1 pids pid deadline
  set +e
  trap '' TERM INT HUP
  mapfile -t pids < <(for pid in $(jobs -p); do freeze_tree "$pid"; done)
  kill -TERM "${pids[@]}"
  kill -CONT "${pids[@]}"
  deadline=$((SECONDS + 5))
  for pid in "${pids[@]}"; do
    while grep -qs '^State:.[^ZX]' "/proc/$pid/status"; do
      ((SECONDS < deadline)) || { kill -KILL "$pid"; break; }
      sleep 0.1
    done
  done
  printf '✗ stopped by SIG%s\n0 passed, 1 failed\n' "$signal"
  # The caller must see the signal, or its loop would go on after Ctrl-C.
  trap - "$signal"
  kill "-$signal" $$
} 2>/dev/null

# Bash runs no trap while a command is in the foreground.
run_stoppable() {
  trap 'stop_run TERM' TERM
  trap 'stop_run INT' INT
  trap 'stop_run HUP' HUP
  setpriv --pdeathsig TERM "$@" <&0 &
  wait $!
}
