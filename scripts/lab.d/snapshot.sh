# snapshot HOST… and revert HOST…: a copy of the disk, as a virtual machine's snapshot without memory.

lab_snapshot() { copy_disks '' .snapshot "$@"; }

lab_revert() { copy_disks .snapshot '' "$@"; }

# copy_disks FROM-SUFFIX TO-SUFFIX HOST…
copy_disks() {
  local host disk
  need_host "${3-}"
  take_lock
  for host in "${@:3}"; do
    need_host "$host"
    find_host_pid "$host"
    [[ -z $host_pid ]] || fail "$host is running" "run \"scripts/lab kill $host\" first"
    disk=$(disk_file "$host")
    [[ -e $disk$1 ]] || fail "$host has no snapshot" "run \"scripts/lab snapshot $host\" first"
    await_detached "$host"
    cp --sparse=always "$disk$1" "$disk.new"
    mv "$disk.new" "$disk$2"
  done
}
