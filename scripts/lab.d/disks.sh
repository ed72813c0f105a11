# A host's disk is a sparse file with ext4 or XFS. It is attached to a loop device only while the
# host runs.

disk_size=20G

disk_file() { printf '%s/%s/disk.img' "$LAB_DIR" "$1"; }

# The disk gets its final name once its file system is complete. So a crash leaves no incomplete
# disk.
make_disk() {
  local disk
  disk=$(disk_file "$1")
  [[ ! -e $disk ]] || return 0
  truncate -s "$disk_size" "$disk.new"
  case ${LAB_FS:-ext4} in
    ext4) mkfs.ext4 -q -F -m 0 -L "$1" -E nodiscard,lazy_itable_init=1,lazy_journal_init=1 "$disk.new" ;;
    xfs) mkfs.xfs -q -f -K -L "$1" "$disk.new" ;;
  esac || fail "cannot make a file system in $disk.new"
  mv "$disk.new" "$disk"
}

# Shuts the file system of a running host down without a flush, as the kernel's own tests do. The
# same call on this machine's disk would end the machine. So the directory is opened once, and is
# used only if it is on the host's own loop device.
cut_disk() {
  local loop
  loop=$(loops_of "$(disk_file "$1")")
  find_host_pid "$1"
  {
    [[ -b $loop && $(stat -Lc %d /dev/fd/7) == "$(stat -c %r "$loop")" ]] ||
      fail "$1 has no disk of its own" 'its power was not cut'
    xfs_io -x -c shutdown /dev/fd/7 || fail "cannot shut the disk of $1 down" 'run scripts/bootstrap'
  } 7<"/proc/$host_pid/root/var/lib/containerd"
}

loops_of() { losetup --noheadings --output NAME --associated "$1" 2>/dev/null; }

is_detached() { [[ -z $(loops_of "$1") ]]; }

# The kernel detaches the loop device with the host's last mount, shortly after its last process.
await_detached() {
  local disk loop
  disk=$(disk_file "$1")
  [[ -e $disk ]] || return 0
  within 3 is_detached "$disk" && return
  for loop in $(loops_of "$disk"); do losetup --detach "$loop"; done
  within "$step_within_s" is_detached "$disk" || fail "$disk is still attached to $(loops_of "$disk")"
}
