# Prepares a new host's disk before its first boot: its own names, configuration and units.

# furnish DISK HOST: runs once per disk. After a crash it begins again.
furnish() {
  local done=$1/furnished
  [[ ! -e $done ]] || return 0
  rm -rf "$1/upper" "$1/work" "$1/own"
  upper=$1/upper
  base=$(base_of "$2")
  base=${base%/}
  mkdir -p "$upper" "$1/work"
  hide_machine
  name_host "$2"
  own_directories "$1/own"
  choose_units
  configure_daemons
  sync --file-system "$1"
  touch "$done"
  sync "$done"
}

# fresh DIR [MODE]: gives the host an empty directory instead of the machine's.
fresh() {
  mkdir -p "$upper/$1"
  setfattr -n trusted.overlay.opaque -v y "$upper/$1"
  chmod "${2:-755}" "$upper/$1"
}

# Hides the machine's own programs, data and settings from the host.
hide_machine() {
  fresh root 700
  fresh home
  fresh var/tmp 1777
  fresh var/log
  fresh var/cache
  fresh var/spool
  fresh etc/docker
  fresh etc/krillmanager
  fresh opt/krillmanager
  fresh etc/systemd/system
  local level
  for level in 0 1 2 3 4 5 6 S; do fresh "etc/rc$level.d"; done
  case $LAB_DIR in /var/tmp/* | /root/* | /home/* | /tmp/* | /run/*) ;; *) fresh "${LAB_DIR#/}" ;; esac
  mkdir -p "$upper"/var/log/{apt,glusterfs,journal} "$upper"/var/cache/{apt/archives/partial,ldconfig}
  mkdir -p "$upper/var/spool/cron"
  cp -a "$base/etc/skel/." "$upper/root/"
  : >"$upper/etc/fstab"
  hide_commands
  hide_geo_replication
}

# Hides an installed Krill Manager, so that the hosts do not use its version.
hide_commands() {
  local command
  for command in krillmanager krillc krillsync open-cluster-ports; do
    [[ -e $base/usr/local/sbin/$command || -L $base/usr/local/sbin/$command ]] || continue
    mkdir -p "$upper/usr/local/sbin"
    mknod "$upper/usr/local/sbin/$command" c 0 0
  done
}

# At every start, glusterd configures geo-replication with some forty Python processes. They take
# all processors for seconds, and we do not use geo-replication.
hide_geo_replication() {
  local program
  for program in "$base"/usr/lib/*/glusterfs/gsyncd; do
    [[ -e $program ]] || continue
    program=${program#"$base"}
    mkdir -p "$upper${program%/*}"
    mknod "$upper$program" c 0 0
  done
}

# The public names lead to the host itself, as on a server whose DNS name has several addresses.
name_host() {
  local ip ip6 public='krill.lab rrdp.lab rsync.lab'
  ip=$(host_ip "$1")
  ip6=$(host_ip6 "$1")
  echo "$1" >"$upper/etc/hostname"
  printf '%s\n' '127.0.0.1 localhost' '::1 localhost ip6-localhost ip6-loopback' \
    "$ip $1 $public" "$ip6 $1 $public" >"$upper/etc/hosts"
  # No resolver listens there, so a lookup fails at once instead of hanging.
  printf '%s\n' 'nameserver 127.0.0.1' 'options timeout:1 attempts:1' >"$upper/etc/resolv.conf"
  tr -d - </proc/sys/kernel/random/uuid >"$upper/etc/machine-id"
}

# own_directories DIR: creates the parts of the disk that are not on the overlay.
own_directories() {
  local directory
  for directory in "${disk_directories[@]}"; do mkdir -p "$1/$directory"; done
  chmod 711 "$1/var/lib/docker" "$1/var/lib/containerd"
  # Copies what the package installs, glusterd's groups and hooks, but not the machine's identity.
  for directory in groups hooks; do
    [[ ! -d $base/var/lib/glusterd/$directory ]] || cp -a "$base/var/lib/glusterd/$directory" "$1/var/lib/glusterd/"
  done
}
