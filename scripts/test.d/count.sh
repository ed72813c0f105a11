# Counts what passed and failed in all suites.

passed=0
failed=0
failures=()
repeated=()
skipped=()

# check NAME CMD…: runs one check and shows its output only if it fails.
check() {
  local name=$1 began=$SECONDS output
  shift
  say "$name …"
  if output=$("$@" 2>&1); then
    passed=$((passed + 1))
    say "✓ $name: $((SECONDS - began)) s"
  else
    printf '%s\n' "$output"
    failed=$((failed + 1))
    failures+=("$name")
  fi
}

# For jq, on the result of one file. A file can fail without a failed test, e.g. if it cannot be loaded.
jq_tests='
  def tests($status): .assertionResults[] | select(.status | test($status));
  def faults: select(.status == "failed") | [tests("failed") | { name: .fullName, why: .failureMessages[0] }] as $all
    | if $all == [] then { name, why: .message } else $all[] end;
  def is_late: [faults] | length > 0 and all(.why // "" | test("Exceeded timeout of|i/o timeout|Error: not within|Error: no answer in [0-9]+ ms"));'

# count_jest NAME FILE: adds Jest's results for a suite. A suite without results has failed.
count_jest() {
  local name=$1 file=$2 before=${#failures[@]}
  if ! jq -e '.testResults | length > 0' "$file" >/dev/null 2>&1 || [[ ! -s $file ]]; then
    failures+=("$name: Jest has exited without results")
  else
    passed=$((passed + $(jq "$jq_tests"'[.testResults[] | tests("passed")] | length' "$file")))
    add_lines failures "$name" "$file" 'faults | "\(.name): \(.why // "" | gsub("\\s+"; " ")[:800])"'
    add_lines skipped "$name" "$file" 'tests("pending|skipped|todo") | .fullName'
  fi
  failed=$((failed + ${#failures[@]} - before))
}

# print_failures NAME FILE: counts nothing. A run that hits a time limit never reaches its report.
print_failures() {
  local line passed=0 failed=0 failures=() skipped=()
  count_jest "$@"
  for line in "${failures[@]}"; do printf '✗ %s\n' "$line"; done
}

# add_lines LIST NAME FILE FILTER: adds what the filter makes of each test file's result.
add_lines() {
  local -n list=$1
  mapfile -t -O "${#list[@]}" list < <(jq -r --arg suite "$2" "$jq_tests"'.testResults[] | '"$4"' | "\($suite): \(.)"' "$3")
}

# count_or_repeat NAME FILE CMD…: as count_jest. But files whose only faults are missed deadlines run
# again, by "CMD… RESULTS FILE…", because a busy machine may be too slow for them.
count_or_repeat() {
  local name=$1 first=$2 files
  shift 2
  mapfile -t files < <(jq -r "$jq_tests"'.testResults[] | select(is_late) | .name' "$first" 2>/dev/null)
  if [[ ${#files[@]} -eq 0 ]]; then
    count_jest "$name" "$first"
    return
  fi
  say "$name, again"
  add_lines repeated "$name" "$first" 'select(is_late) | faults | .name'
  "$@" "$first.again" "${files[@]}"
  count_jest "$name, again" "$first.again"
  jq "$jq_tests"'.testResults |= map(select(is_late | not))' "$first" >"$first.others"
  [[ $(jq '.testResults | length' "$first.others") -eq 0 ]] || count_jest "$name" "$first.others"
}

report_skipped() { [[ ${#skipped[@]} -eq 0 ]] || printf '! skipped: %s\n' "${skipped[@]}"; }

# give_up WHY
give_up() {
  failed=$((failed + 1))
  failures+=("$1")
  report
  exit 1
}

# The end of a long output names all that a reader must know.
report() {
  local line
  report_skipped
  for line in "${repeated[@]}"; do printf '! repeated after a missed deadline: %s\n' "$line"; done
  for line in "${failures[@]}"; do printf '✗ %s\n' "$line"; done
  say 'done'
  printf '%d passed, %d failed\n' "$passed" "$failed"
  [[ $failed -eq 0 ]]
}
