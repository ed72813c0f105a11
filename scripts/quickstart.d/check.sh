# Runs a real validator on this machine, with the lab's names and the cluster's own authority.

check_with_validator() {
  shared=$LAB_DIR/shared
  mkdir -p "$shared"
  chmod 755 "$LAB_DIR" "$shared"
  lab exec h1 cat /var/lib/krillmanager/serving/tls/authority.pem >"$shared/ca.pem"
  lab exec h1 cat /var/lib/krillmanager/serving/ta/ta.tal >"$shared/testbed.tal"
  local number
  for ((number = 1; number <= nodes; number++)); do check_host "h$number"; done
}

check_host() {
  local rrdp rsync
  rrdp=$(validate "$1") rsync=$(validate "$1" -R)
  # Fewer are fine on a later run, because the lab is there to be played with.
  [[ $rrdp -gt 0 && $rrdp -eq $rsync ]] ||
    fail "rpki-client finds $rrdp valid ROA payloads over RRDP and $rsync over rsync on $1" \
      'see: scripts/lab exec h1 krillmanager status'
  say "rpki-client says: $rrdp valid ROA payloads on $1, over RRDP and over rsync"
}

# validate HOST [-R]: prints how many VRPs rpki-client gets from that host. Its
# cache is empty at first. With -R it uses rsync only.
validate() {
  local scratch
  scratch=$(mktemp -d)
  mkdir "$scratch/cache" "$scratch/out"
  chmod 755 "$scratch" && chmod 777 "$scratch/cache" "$scratch/out"
  SSL_CERT_FILE=$shared/ca.pem lab outside "$1" \
    rpki-client -c "${@:2}" -t "$shared/testbed.tal" -d "$scratch/cache" "$scratch/out" >"$scratch/log" 2>&1 || true
  tail -n +2 "$scratch/out/csv" 2>/dev/null | wc -l
  rm -rf "$scratch"
}
