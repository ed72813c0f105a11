# down: removes all processes, mounts, interfaces, loop devices, cgroups and files of this lab.

lab_down() {
  [[ $# -eq 0 ]] || wrong_usage 'down takes no argument'
  seize_lock
  end_hosts
  remove_cables
  remove_links
  unmount_rest
  detach_rest
  remove_cgroups
  remove_files
  rm -f "$(lock_file)"
  say 'lab is down'
}

end_hosts() {
  local host children=() child failed=0
  end_keepers
  for host in $(known_hosts); do
    end_host "$host" &
    children+=($!)
  done
  for child in "${children[@]}"; do wait "$child" || failed=1; done
  [[ $failed -eq 0 ]] || fail 'not every host could be stopped'
}

# Ends the keepers before the hosts. Otherwise a keeper could restart a host that is rebooting.
end_keepers() {
  within "$step_within_s" has_no_keepers ||
    fail 'cannot end the keepers of the hosts' "left: $(host_processes keepers | tr '\n' ' ')"
}

has_no_keepers() {
  local left
  left=$(host_processes keepers)
  [[ -n $left ]] || return 0
  # shellcheck disable=SC2086
  kill -KILL $left 2>/dev/null || true
  [[ -z $(host_processes keepers) ]]
}

# Hosts mount only inside their own namespaces. This removes mounts that an operator made by hand.
unmount_rest() {
  local path
  while read -r _ path _; do
    [[ $path != "$LAB_DIR"/* ]] || echo "$path"
  done </proc/self/mounts | sort -r | while read -r path; do umount --lazy "$path"; done
}

detach_rest() {
  within 10 has_no_loops && return
  lab_loops | while read -r loop; do losetup --detach "$loop"; done
  within "$step_within_s" has_no_loops || fail "loop devices remain: $(lab_loops | tr '\n' ' ')"
}

has_no_loops() { [[ -z $(lab_loops) ]]; }

lab_loops() {
  local loop file
  losetup --noheadings --list --output NAME,BACK-FILE | while read -r loop file; do
    [[ $file != "$LAB_DIR"/* ]] || echo "$loop"
  done
}

remove_files() {
  if [[ ! -e $LAB_DIR/lab ]]; then
    # An "up" may have been killed between making the directory and marking it.
    rmdir "$LAB_DIR" 2>/dev/null || true
    return
  fi
  rm -rf --one-file-system "$LAB_DIR"/h[0-9]* "$LAB_DIR/shared"
  rm -f "$LAB_DIR/lab"
  rmdir "$LAB_DIR" 2>/dev/null || say "left in $LAB_DIR what is not the lab's"
}
