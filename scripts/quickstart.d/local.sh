# One node as plain processes, for a machine on which hosts cannot run. packages/e2e starts them.

local_state=${XDG_STATE_HOME:-$HOME/.local/state}/krillmanager-local
local_program=packages/e2e/src/local-node/main.ts

# After a reboot, another process may have that id.
local_runs() { grep -qsF "$local_program" "/proc/$(contents "$local_state/pid")/cmdline"; }
local_has_ended() { ! local_runs; }
local_is_settled() { [[ -s $local_state/result ]] || ! is_process_running "$(contents "$local_state/pid")"; }

start_local() {
  "$root/scripts/bootstrap" local
  "$root/scripts/cargo-tool" krill >/dev/null
  if ! local_runs; then
    say "starting Krill, krillsync, NGINX and rsyncd, and making $roas ROAs: about a minute"
    mkdir -p "$local_state"
    rm -f "$local_state/result"
    (umask 022 && exec setsid "$root"/node_modules/node-linux-*/bin/node --no-warnings "$root/$local_program" "$cas" "$roas") \
      </dev/null >"$local_state/result" 2>"$local_state/log" &
    echo $! >"$local_state/pid"
  fi
  within 900 local_is_settled || true
  [[ -s $local_state/result ]] || fail 'the node does not publish' "$(tail -20 "$local_state/log")"
  cat "$local_state/result"
  echo 'End it: scripts/quickstart --stop'
}

stop_local() {
  if local_runs; then
    kill "$(contents "$local_state/pid")"
    within 60 local_has_ended || fail 'the node does not end' "see $local_state/log"
  fi
  rm -rf "$local_state"
  echo 'The local node is gone. A cluster ends with: scripts/lab down'
}
