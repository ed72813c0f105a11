# shellcheck shell=bash
# Runs in a host. Prints PART, CPU ticks and RssAnon in kB for each process, then the clock and the disk's counters.
for process in /proc/[0-9]*; do
  [[ $process != "/proc/$$" ]] || continue
  { read -r stat <"$process/stat" && mapfile -d '' argv <"$process/cmdline" &&
    mapfile status <"$process/status"; } 2>/dev/null || continue
  case ${argv[*]} in
    *docker-init* | *containerd* | *dockerd*) part='Docker, with health checks' ;;
    *glusterfsd*) part='GlusterFS: brick' ;;
    *glustershd* | *glusterd*) part='GlusterFS: glusterd, self-heal' ;;
    *glusterfs*) part='GlusterFS: client' ;;
    *'krillmanager agent'*) part='agent' ;;
    *volume-child*) part='agent: child for the volume' ;;
    *marker-child*) part='krillsync: child for the barrier' ;;
    *krillsync*) part='krillsync' ;;
    *krill-supervisor* | 'krill '* | */'krill '*) part='Krill and supervisor' ;;
    nginx* | socat*) part='NGINX, rsyncd' ;;
    *) part='other' ;;
  esac
  read -ra fields <<<"${stat##*) }"
  [[ ${status[*]} =~ RssAnon:[[:space:]]*([0-9]+) ]]
  # User and system time, its own and that of its children that have exited.
  printf '%s\t%s\t%s\n' "$part" $((fields[11] + fields[12] + fields[13] + fields[14])) "${BASH_REMATCH[1]:-0}"
done | sort
awk '{ print "~seconds\t" $1 }' /proc/uptime
awk -v disk="$(basename "$(findmnt -nvo SOURCE /srv)")" '$3 == disk { print "~writes\t" $8; print "~sectors\t" $10 }' /proc/diskstats
