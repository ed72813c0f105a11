# The same work with the Krill of this host's image, on its local disk. It has no network.
# Prints the seconds of a ROA, of the start, of "tar czf", and of "cp" with "sync".
image=$(docker images --format '{{.ID}} {{.Repository}}' | awk '/\/krill$/ { print $1; exit }')
docker cp "$(docker create "$image")":/usr/local/bin /root/plain
ip link set lo up
cat >/root/plain/krill.conf <<CONF
data_dir = "/var/krill/data/"
log_type = "stderr"
unix_socket = "/root/plain/socket"
service_uri = "https://krill.lab/"
admin_token = "plain"
bgp_riswhois_enabled = false
[unix_users]
root = "admin"
[testbed]
rrdp_base_uri = "https://rrdp.lab/rrdp/"
rsync_jail = "rsync://rsync.lab/repo/"
ta_aia = "rsync://rsync.lab/ta/ta.cer"
ta_uri = "https://rrdp.lab/ta/ta.cer"
CONF
export KRILL_CLI_SERVER=unix:///root/plain/socket
TIMEFORMAT=%R
seconds() { { time "$@" >/dev/null 2>&1; } 2>&1; }

copy() { cp -r "$BRICK/krill/data" /var/krill/ && sync -f /var/krill; }
answers() { until curl -sf --unix-socket /root/plain/socket http://krill/health; do sleep 0.01; done; }
# publish --add|--remove
publish() {
  touch /root/plain/before
  /root/plain/krillc roas update --ca benchmark-0 "$1" '10.0.0.0/25 => 64998' || return 1
  until [[ /var/krill/data/repo/rrdp/notification.xml -nt /root/plain/before ]]; do sleep 0.01; done
}

mkdir /var/krill
restore=$(seconds copy)
backup=$(seconds tar -czf /root/plain/data.tar.gz -C /var/krill --exclude=data/repo data)
# As in a cluster. Krill syncs each file of this tree.
mount -t tmpfs tmpfs /var/krill/data/repo/rsync
/root/plain/krill -c /root/plain/krill.conf >/root/plain/log 2>&1 &
start=$(seconds answers)
roa=$(for change in --add --remove --add; do sleep "$PAUSE" && seconds publish $change; done | sort -n | sed -n 2p)
kill $!
echo "$roa $start $backup $restore"
