# check: whether hosts can run here. It needs no package, and leaves nothing behind.

lab_check() {
  [[ $(uname -sm) == 'Linux x86_64' ]] || cannot "they need Linux on x86-64, and this is $(uname -sm)"
  command -v apt-get >/dev/null || cannot 'they need the packages of Debian or Ubuntu'
  [[ $EUID -eq 0 ]] || cannot 'they need root'
  unshare --mount --net --pid --cgroup --fork true 2>/dev/null ||
    cannot 'root may make no namespaces, as in a container without CAP_SYS_ADMIN'
  [[ -w $(cgroup_roots | head -1) ]] || cannot 'the cgroups are read-only or missing'
  losetup --find &>/dev/null || cannot 'there is no loop device'
  { : </dev/fuse; } 2>/dev/null || cannot 'there is no /dev/fuse'
  grep -qw overlay /proc/filesystems || modprobe --dry-run overlay 2>/dev/null || cannot 'the kernel has no overlayfs'
}

cannot() {
  echo "$1"
  exit 1
}
