# Waits until Krill has no task that runs or that publishes soon. A task's name begins with its time.
is_busy() {
  find "$BRICK/krill/data/tasks" -type f -printf '%P\n' | awk -F'[/-]' -v soon=$(($(date +%s) + 15)) \
    '$1 == "running" || $2 / 1000 <= soon && /sync_repo|update_|all_cas/ { found = 1 } END { exit !found }'
}
for _ in 1 2 3; do
  while is_busy; do sleep 1; done
  sleep 1
done
# The first audit and the search for damage after a start take CPU time that all hosts share.
for _ in {1..60}; do
  (($(vmstat 2 2 | awk 'END { print $15 }') < 35)) || break
done
