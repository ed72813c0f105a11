# Runs Jest's suites in two lanes, because a cluster leaves much of the processor idle.

export NODE_OPTIONS='--experimental-vm-modules --disable-warning=ExperimentalWarning'

# These may be slow, so the second lane runs them at a lower priority. The first lane has the suites
# in which a cluster must keep its deadlines, and then takes these from the end. If the second lane
# is done first, it takes those of the first.
# Those without a cluster come first: a cluster that gets little time spends most of it on its polls.
patient=(unit interrupted-krill initialise real-krill older-data audit ca-life review-hold local-node reissue roas
  release lab host serving contracts wizard bad-servers third-party backup mirror)
# An emulated machine needs both cores.
alone=(vm-clock vm)

# Logs and results stay until the next run with the same options.
open_results() {
  results=dist/test-results/$(IFS=- && echo "$scope${named[*]:+-}${named[*]}" | cut -c1-200)
  mkdir -p "$results"
  [[ $resumes ]] || rm -f "$results"/*.{json,log}*
  rm -rf "$results"/*.claimed
}

run_suites() {
  local name strict=() others=() backwards=() last=()
  # The two that need most of the processor run beside the unit tests.
  for name in cluster upgrade; do ! is_among "$name" "${suites[@]}" || strict+=("$name"); done
  for name in "${alone[@]}"; do ! is_among "$name" "${suites[@]}" || last+=("$name"); done
  for name in "${suites[@]}"; do is_among "$name" "${patient[@]}" "${strict[@]}" "${last[@]}" || strict+=("$name"); done
  for name in "${patient[@]}"; do
    ! is_among "$name" "${suites[@]}" || others+=("$name") backwards=("$name" "${backwards[@]}")
  done
  if [[ ${#suites[@]} -gt 1 ]]; then
    # A shell in the background would ignore Ctrl-C, and begin the next suite.
    (
      trap exit INT
      (trap exit INT && renice -n 5 "$BASHPID" >/dev/null; run_unclaimed "${others[@]}")
      # On two cores, two clusters of --all starve each other: they take longer than in turn, and fail.
      [[ ${KRILLMANAGER_ALL:-} && $(nproc) -le 2 ]] || run_unclaimed "${strict[@]}"
    ) &
  fi
  run_unclaimed "${strict[@]}" "${backwards[@]}"
  wait
  run_unclaimed "${last[@]}"
  for name in "${strict[@]}" "${last[@]}"; do count_jest "$name" "$results/$name.json"; done
  for name in "${others[@]}"; do count_or_repeat "$name" "$results/$name.json" jest "$name"; done
}

# run_unclaimed NAME…: runs the suites that the other lane has not begun.
run_unclaimed() {
  local name
  for name in "$@"; do
    mkdir "$results/$name.claimed" 2>/dev/null || continue
    if has_passed "$name"; then say "✓ $name: in the earlier run"; else run_suite "$name"; fi
  done
}

has_passed() { [[ $(jq .success "$results/$1.json" 2>/dev/null) == true ]]; }

run_suite() {
  local name=$1 began=$SECONDS log=$results/$1.log files
  mapfile -t files < <(lab_files "$name")
  rm -f "$results/$name.json"*
  say "$name … ($log)"
  if [[ ${#suites[@]} -eq 1 ]]; then
    jest "$name" "$results/$name.json" "${files[@]}" 2>&1 | tee "$log"
  else
    jest "$name" "$results/$name.json" "${files[@]}" >"$log" 2>&1 || grep -v '^PASS ' "$log"
  fi
  has_passed "$name" || print_failures "$name" "$results/$name.json"
  say "$(has_passed "$name" && echo ✓ || echo ✗) $name: $((SECONDS - began)) s"
}

# jest SUITE RESULTS [FILE…]. --forceExit: a process that a test has left must not block the run.
jest() {
  local is_lab=1 workers=()
  [[ $1 != unit ]] || is_lab=0
  # In the quick run, the unit tests outlast the other lane. Many of them wait, and would leave a core idle.
  [[ $1 != unit || -z ${KRILLMANAGER_QUICK:-} ]] || workers=(--maxWorkers=$(($(nproc) + 2)))
  KRILLMANAGER_LAB=$is_lab pnpm exec jest "${workers[@]}" --forceExit --json --outputFile="$2" ${3:+--runTestsByPath} "${@:3}"
}
