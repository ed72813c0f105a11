# Prints the seconds in which `restore` checks /root/backup.tar.gz, and in which it copies it to the volume.
# It ends the command there, or after six minutes of the copy. The third number counts the copied files.
began=$EPOCHREALTIME
krillmanager restore /root/backup.tar.gz --yes --json >/root/restore.log 2>&1 &
await_step() {
  until grep -q "started.*\"$1\"" /root/restore.log || ((${2:-0} && SECONDS >= ${2:-0})); do
    kill -0 $! || { cat /root/restore.log >&2 && exit 1; }
    sleep 0.2
  done
}
await_step data.stage
checked=$EPOCHREALTIME
await_step data.replace $((SECONDS + 360))
kill -KILL $!
echo "$began $checked $EPOCHREALTIME $(find "$BRICK/krill/data-restored" -type f | wc -l)" |
  awk '{ print $2 - $1, $3 - $2, $4 }'
