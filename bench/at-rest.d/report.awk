# Lines of sample.sh, each after "before" or "after" and its host. Prints one column for each host.
function add(part) {
  growth[$2, part] += $1 == "after" ? $4 : -$4
  if ($1 == "after") memory[$2, part] += $5
}
function rate(host, part) { return growth[host, part] / growth[host, "~seconds"] }

{ add($3) }
$3 !~ /^~/ { add("whole node"); if (!seen[$3]++) parts[++partCount] = $3 }

END {
  hostCount = split(hosts, host, " ")
  parts[++partCount] = "whole node"
  printf "%-34s", "share of a core, and RssAnon"
  for (h = 1; h <= hostCount; h++) printf "%19s", host[h]
  for (p = 1; p <= partCount; p++) {
    printf "\n%-34s", parts[p]
    for (h = 1; h <= hostCount; h++)
      printf "%8.2f %% %5.1f MB", 100 * rate(host[h], parts[p]) / hz, memory[host[h], parts[p]] / 1024
  }
  printf "\n%-34s", "disk writes a second, and a day"
  for (h = 1; h <= hostCount; h++)
    printf "%8.1f   %5.1f GB", rate(host[h], "~writes"), rate(host[h], "~sectors") * 512 * 86400 / 1e9
  print ""
}
