# Each host has one group in every hierarchy of the machine (cgroup v1), or in the only one (v2).

# Mount points of all hierarchies, one per line.
cgroup_roots() {
  local path kind rest
  while read -r _ path kind rest; do
    [[ $kind != cgroup && $kind != cgroup2 ]] || echo "$path"
  done </proc/self/mounts | sort -u
}

has_cgroup_v2_only() { [[ -e /sys/fs/cgroup/cgroup.controllers ]]; }

# host_cgroup ROOT HOST: the group that the host sees as its cgroup root.
host_cgroup() { printf '%s/%s/%s' "$1" "$lab_cgroup" "$2"; }

make_cgroups() {
  local root
  for root in $(cgroup_roots); do
    make_cgroup "$root" "$lab_cgroup"
    weigh_cgroup "$root/$lab_cgroup"
    make_cgroup "$root" "$lab_cgroup/keepers"
    make_cgroup "$root" "$lab_cgroup/$1"
  done
}

# A lab has the weight of 8 processes, because it stands for several machines. With "nice", it gives
# way to others.
weigh_cgroup() {
  local weight
  weight=$(awk -v nice="$(nice)" 'BEGIN { print int(800 * 0.8 ^ nice) }')
  [[ ! -e $1/cpu.weight ]] || echo "$weight" >"$1/cpu.weight"
  [[ ! -e $1/cpu.shares ]] || echo "$((weight * 1024 / 100))" >"$1/cpu.shares"
}

make_cgroup() {
  local group=$1/$2
  has_cgroup_v2_only && enable_controllers "${group%/*}"
  mkdir -p "$group"
  [[ -e $group/cpuset.cpus && -e $group/cgroup.clone_children ]] && inherit_cpuset "$group"
  return 0
}

# In version 1, a new group has no processors. It accepts processes only after it gets some.
inherit_cpuset() {
  local parent=${1%/*} field
  for field in cpuset.cpus cpuset.mems; do
    [[ -n $(contents "$1/$field") ]] || cat "$parent/$field" >"$1/$field"
  done
}

enable_controllers() {
  local controller
  # One at a time, because a machine may refuse some of them (cpu, if it has real-time processes).
  for controller in $(contents "$1/cgroup.controllers"); do
    echo "+$controller" 2>/dev/null >"$1/cgroup.subtree_control" || true
  done
}

# join_cgroups PID HOST [LEAF]: once systemd runs in the group, version 2 allows processes only in a
# leaf.
join_cgroups() {
  local root group
  for root in $(cgroup_roots); do
    group=$(host_cgroup "$root" "$2")${3:+/$3}
    mkdir -p "$group"
    echo "$1" >"$group/cgroup.procs"
  done
}

# The machine's pids of all processes in the host, from every hierarchy.
host_processes() {
  local root
  for root in $(cgroup_roots); do
    [[ ! -d $(host_cgroup "$root" "$1") ]] || processes_under "$(host_cgroup "$root" "$1")"
  done | sort -u -n
}

processes_under() {
  find "$1" -name cgroup.procs -exec cat {} + 2>/dev/null || true
}

remove_cgroups() {
  local root
  for root in $(cgroup_roots); do remove_tree "$root/$lab_cgroup${1:+/$1}"; done
}

# Version 2 no longer lists a process that has begun to exit, but its group stays busy. That can
# take long: the last process unmounts the host's disk, and waits for all that is unwritten.
remove_tree() {
  within "$step_within_s" try_remove_tree "$1" ||
    fail "cannot remove the cgroup $1: a process in it does not exit" 'run the same command again'
}

# Only rmdir can remove a group, children first.
try_remove_tree() {
  [[ ! -d $1 ]] || find "$1" -depth -type d -delete 2>/dev/null || true
  [[ ! -d $1 ]]
}
