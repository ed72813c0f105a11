# starve: limits the processor time of one host. A boot ends the limit.

lab_starve() {
  need_host "${1-}"
  [[ $# -eq 2 && $2 =~ ^([1-9][0-9]?|100)$ ]] || wrong_usage 'starve takes a host and a percentage of one core; 100 ends the limit'
  local root group
  for root in $(cgroup_roots); do
    group=$(host_cgroup "$root" "$1")
    # Microseconds in each period of 100 ms.
    [[ ! -e $group/cpu.cfs_quota_us ]] || echo "$(($2 == 100 ? -1 : $2 * 1000))" >"$group/cpu.cfs_quota_us"
    [[ ! -e $group/cpu.max ]] || if (($2 == 100)); then echo max; else echo "$(($2 * 1000)) 100000"; fi >"$group/cpu.max"
  done
}
