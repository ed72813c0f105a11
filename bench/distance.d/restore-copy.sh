# Prints the seconds in which `restore` copies /root/backup.tar.gz to the volume. It ends the command there.
krillmanager restore /root/backup.tar.gz --yes >/root/restore.log 2>&1 &
until grep -qE '^Replacing the data|^\[.*stop Krill' /root/restore.log; do
  kill -0 $! || { cat /root/restore.log >&2 && exit 1; }
  sleep 0.1
done
kill -KILL $!
echo "$(date +%s.%N) $(stat -c %.3W "$BRICK/krill/data-restored")" | awk '{ print $1 - $2 }'
