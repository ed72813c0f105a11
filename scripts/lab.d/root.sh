# A host's root is an overlay: the system that it runs on below, its own disk above. All writes go
# to its own disk.

# These directories need a real file system. Docker's overlay2, bricks and extended attributes do
# not work on an overlay.
disk_directories=(var/lib/docker var/lib/containerd var/lib/glusterd var/lib/krillmanager srv)

mount_disk() {
  disk=$1/disk
  mkdir -p "$disk" "$1/root"
  local options=loop
  [[ $(blkid --probe --match-tag TYPE --output value "$1/disk.img") != ext4 ]] || options+=,noinit_itable
  mount -o "$options" "$1/disk.img" "$disk"
}

mount_root() {
  local directory
  root=$1/root
  mount -t overlay overlay -o "lowerdir=$(base_of "$host"),upperdir=$disk/upper,workdir=$disk/work,redirect_dir=on" "$root"
  for directory in "${disk_directories[@]}"; do
    mkdir -p "$root/$directory"
    mount --bind "$disk/own/$directory" "$root/$directory"
  done
}

# Gives the host the checkout that started this lab, for programs of the tests. Writes go to the
# host's own disk.
mount_checkout() {
  mkdir -p "$disk/checkout/upper" "$disk/checkout/work" "$root/lab/checkout"
  mount -t overlay overlay \
    -o "lowerdir=${lab_parts%/scripts/lab.d},upperdir=$disk/checkout/upper,workdir=$disk/checkout/work" "$root/lab/checkout"
}

mount_kernel_files() {
  mount -t proc proc "$root/proc"
  mount -t sysfs sysfs "$root/sys"
  mount -t tmpfs -o mode=755,size=1G tmpfs "$root/run"
  mount -t tmpfs -o mode=1777,size=8G tmpfs "$root/tmp"
  mount_cgroups
  protect_kernel
}

# The host can change only the kernel settings of its own network. All others belong to the machine.
protect_kernel() {
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount --bind "$root/proc/sys/net" "$root/proc/sys/net"
  own_boot_id
  mount -o remount,bind,ro "$root/proc/sys"
  [[ ! -e $root/proc/sysrq-trigger ]] || mount --bind /dev/null "$root/proc/sysrq-trigger"
  mount -o remount,bind,ro "$root/sys"
}

# Programs detect a reboot by the boot ID, and the machine's does not change.
own_boot_id() {
  cat "$root/proc/sys/kernel/random/uuid" >"$root/run/boot_id"
  chmod 444 "$root/run/boot_id"
  mount --bind "$root/run/boot_id" "$root/proc/sys/kernel/random/boot_id"
}

mount_cgroups() {
  if has_cgroup_v2_only; then
    mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
    return
  fi
  mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
  local path kind options
  while read -r _ path kind options _; do
    case $kind in
      cgroup) mount_cgroup_v1 "${path##*/}" "$(hierarchy_of "$options")" ;;
      cgroup2) mkdir "$root/sys/fs/cgroup/unified" && mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup/unified" ;;
    esac
  done <<<"$(</proc/self/mounts)"
}

mount_cgroup_v1() {
  local controller
  mkdir "$root/sys/fs/cgroup/$1"
  mount -t cgroup -o "$2" cgroup "$root/sys/fs/cgroup/$1"
  for controller in ${1//,/ }; do
    [[ $controller == "$1" ]] || ln -s "$1" "$root/sys/fs/cgroup/$controller"
  done
}

# hierarchy_of MOUNT-OPTIONS: the options that name the hierarchy, by its controllers or its name.
hierarchy_of() {
  local option wanted=''
  for option in ${1//,/ }; do
    case $option in
      name=*) wanted+=,none,$option ;;
      *) ! grep -q "^$option[[:space:]]" /proc/cgroups || wanted+=,$option ;;
    esac
  done
  echo "${wanted#,}"
}

enter_root() {
  # Containers ask for rslave, which needs a shared mount above it.
  cd "$root"
  pivot_root . .
  umount --lazy .
  mount --make-rshared /
  exec </dev/null >/dev/null 2>&1
  exec env -i container=lab LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    /lib/systemd/systemd --system
}
