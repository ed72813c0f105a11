# One function per suite.

pnpm() { npx --yes pnpm@12.21.0 "$@"; }

# --forceExit: a process that a test has left must not block the run.
jest() { pnpm exec jest --forceExit --json --outputFile="$@"; }

export NODE_OPTIONS='--experimental-vm-modules --disable-warning=ExperimentalWarning'

suite_format() { check format pnpm run format; }
suite_lint() { check 'lint and import boundaries' pnpm run lint; }
suite_types() { check types pnpm run types; }
suite_unused() { check 'unused code' pnpm run unused; }

suite_scripts() {
  local file
  while read -r file; do check "syntax of $file" bash -n "$file"; done < <(shell_files)
}

shell_files() {
  git ls-files scripts docker .ci | while read -r file; do
    if [[ $file == *.sh ]] || head -1 "$file" | grep -q '^#!.*bash'; then printf '%s\n' "$file"; fi
  done
}

suite_unit() {
  # Built first, because it takes minutes and no test waits that long.
  check 'build of a certificate authority' scripts/go-tool pebble
  # With hosts in the same run, "lab" starts these tests.
  [[ " ${suites[*]} " != *' lab '* ]] || return 0
  say 'unit and contract'
  jest "$results/unit.json"
  count_jest unit "$results/unit.json"
}

suite_lab() {
  local name names
  check 'build of the release' scripts/build
  # Built first, because it takes minutes and no test waits that long.
  check 'build of a validator' scripts/cargo-tool routinator
  mapfile -t names < <(lab_names "${lab_suites[@]}")
  if [[ ${#lab_suites[@]} -eq 0 && ${KRILLMANAGER_FULL:-} != 1 ]]; then
    skipped+=("suites that need --full: $(KRILLMANAGER_FULL=1 lab_names | grep -vxFf <(lab_names) | paste -sd' ')")
  fi
  # Built first, because they take minutes, and would slow the suites beside them down.
  case " ${names[*]} " in
    *' upgrade-all '*) check 'build of earlier releases' build_releases 9a20383 85a6ef85 5c30b340 ;;
    *' upgrade '*) check 'build of the last release' build_releases 5c30b340 ;;
  esac
  if [[ " ${suites[*]} " == *' unit '* ]]; then start_beside "${names[@]}"; fi
  for name in "${names[@]}"; do
    [[ " ${beside[*]} " != *" $name "* ]] || continue
    say "lab: $name"
    run_lab "$name" "$results/$name.json"
    count_jest "lab: $name" "$results/$name.json"
  done
}

# build_releases COMMIT…: a clone without these commits skips their tests.
build_releases() {
  local commit
  for commit in "$@"; do
    ! git cat-file -e "$commit^{commit}" 2>/dev/null || scripts/earlier-release "$commit" || return 1
  done
}

run_lab() { KRILLMANAGER_LAB=1 jest "$2" "$(lab_files "$1")"; }

# Suites whose hosts may be slow. In a complete run they and the unit tests follow each other beside
# the suites in which a cluster has to keep its deadlines. These leave much of the processor idle.
patient=(initialise interrupted-krill real-krill audit review-hold older-data lab release host wizard mirror bad-servers serving backup third-party)
beside=()

# start_beside NAME…: starts the unit tests, and those of the named suites that are patient.
start_beside() {
  local name
  beside=(unit)
  for name in "${patient[@]}"; do [[ " $* " != *" $name "* ]] || beside+=("$name"); done
  (
    renice -n 15 "$BASHPID" >/dev/null
    jest "$results/unit.json"
    renice -n 5 "$BASHPID" >/dev/null
    run_unclaimed "${beside[@]:1}"
  ) >"$results/beside.log" 2>&1 &
  beside_pid=$!
}

# run_unclaimed NAME…: runs the suites that no other process has begun.
run_unclaimed() {
  local name
  for name in "$@"; do
    ! mkdir "$results/$name.claimed" 2>/dev/null || run_lab "$name" "$results/$name.json"
  done
}

end_beside() {
  local name
  say 'the suites that are left, and what ran beside the others'
  # shellcheck disable=SC2046
  run_unclaimed $(printf '%s\n' "${beside[@]:1}" | tac)
  wait "$beside_pid"
  cat "$results/beside.log"
  count_or_repeat unit "$results/unit.json" run_files
  for name in "${beside[@]:1}"; do KRILLMANAGER_LAB=1 count_or_repeat "$name" "$results/$name.json" run_files; done
}

# run_files RESULTS FILE…
run_files() { jest "$1" --runTestsByPath "${@:2}"; }

# lab_files [NAME]…: the named suites, or all of them. The long ones need --full.
lab_files() {
  local file name
  while read -r file; do
    [[ $file != *.full.lab.test.ts || ${KRILLMANAGER_FULL:-} == 1 ]] || continue
    name=$(lab_name "$file")
    [[ $# -gt 0 && " $* " != *" $name "* ]] || printf '%s\n' "$file"
  done < <(git ls-files 'packages/*.lab.test.ts')
}

lab_names() { lab_files "$@" | while read -r file; do lab_name "$file"; done; }

lab_name() { basename "$(basename "$1" .lab.test.ts)" .full; }
