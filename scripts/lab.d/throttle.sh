# throttle: limits the writes to a host's disk, as a cloud volume without credits does.

lab_throttle() {
  need_host "${1-}"
  [[ $# -eq 2 && $2 =~ ^(0|[1-9][0-9]{0,5})$ ]] || wrong_usage 'throttle takes a host and the writes a second; 0 ends the limit'
  local loop device root group file is_set=''
  loop=$(loops_of "$(disk_file "$1")")
  [[ -b $loop ]] || fail "$1 is off" "run \"scripts/lab boot $1\""
  device=$(<"/sys/block/${loop##*/}/dev")
  for root in $(cgroup_roots); do
    group=$(host_cgroup "$root" "$1")
    if [[ -e $group/io.max ]]; then
      echo "$device wiops=$( (($2 == 0)) && echo max || echo "$2")" >"$group/io.max"
      is_set=yes
    elif [[ -e $group/blkio.throttle.write_iops_device ]]; then
      # In version 1, a limit does not hold for the groups below. One of them may end meanwhile.
      while read -r file; do
        echo "$device $2" >"$file" || [[ ! -e $file ]]
      done < <(find "$group" -name blkio.throttle.write_iops_device)
      is_set=yes
    fi
  done
  [[ -n $is_set ]] || fail 'this machine cannot throttle a disk' 'its kernel needs the cgroup controller io, or blkio'
}
