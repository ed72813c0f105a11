# Which checks and suites run: by the options, and by what this machine can do.

all_checks=(format lint types unused scripts)
# These run on loopback, as any user.
without_hosts=(unit audit ca-life review-hold local-node roas)
# The product's trials of Krill admit only root and the user krill.
[[ $EUID -ne 0 ]] || without_hosts+=(real-krill older-data)
checks=() suites=()

# is_among WORD OTHER…
is_among() { [[ " ${*:2} " == *" $1 "* ]]; }

# The suites in *.full.lab.test.ts need --all or --full.
lab_files() { find packages/*/src -name "$1.lab.test.ts" -o -name "$1.full.lab.test.ts" | LC_ALL=C sort; }
names_of_files() { sed 's,.*/,,; s,[.].*,,'; }

is_default_run() { [[ $scope == quick && ${#named[@]} -eq 0 ]]; }

choose_suites() {
  local name wanted=("${named[@]}") every usual
  [[ ${KRILLMANAGER_FULL:-} != 1 ]] || scope=full
  mapfile -t every < <(lab_files '*' | names_of_files)
  mapfile -t usual < <(lab_files '*' | grep -v '[.]full[.]' | names_of_files)
  # It shares its Krill with the quickstart.
  ! is_default_run || export KRILLMANAGER_TRIAL=1
  [[ $scope != full ]] || export KRILLMANAGER_FULL=1
  if is_among "$scope" all full; then export KRILLMANAGER_ALL=1 && usual=("${every[@]}"); fi
  [[ ${#named[@]} -gt 0 ]] || wanted=("${all_checks[@]}" unit lab)
  for name in "${wanted[@]}"; do
    is_among "$name" "${all_checks[@]}" unit lab "${usual[@]}" ||
      { printf '✗ there is no suite "%s"; some need --all\n' "$name" >&2 && usage >&2 && exit 2; }
  done
  ! is_among lab "${wanted[@]}" || wanted+=("${usual[@]}")
  for name in "${all_checks[@]}"; do ! is_among "$name" "${wanted[@]}" || checks+=("$name"); done
  for name in unit "${usual[@]}"; do ! is_among "$name" "${wanted[@]}" || suites+=("$name"); done
  fit_to_machine
  [[ ${#named[@]} -gt 0 ]] || skip_others 'need --all' "${usual[*]}" "${every[@]}"
}

fit_to_machine() {
  local name reason wanted=("${suites[@]}")
  needs_hosts || return 0
  if ! reason=$(scripts/lab check); then
    # A run that is asked for proof must not pass without it.
    is_default_run || give_up "hosts cannot run here: $reason"
    suites=()
    for name in "${wanted[@]}"; do ! is_among "$name" "${without_hosts[@]}" || suites+=("$name"); done
    skip_others "need hosts ($reason)" "${suites[*]}" "${wanted[@]}"
  elif is_default_run; then
    export KRILLMANAGER_QUICK=1
    suites=(unit cluster)
    skip_others 'and the long proofs of "cluster" need --ci' "${suites[*]}" "${wanted[@]}"
  fi
}

needs_hosts() {
  local name
  for name in "${suites[@]}"; do is_among "$name" "${without_hosts[@]}" || return 0; done
  return 1
}

# skip_others WHY CHOSEN NAME…: reports the names that are not among the chosen.
skip_others() {
  local name others=()
  for name in "${@:3}"; do is_among "$name" "$2" || others+=("$name"); done
  [[ ${#others[@]} -eq 0 ]] || skipped+=("${#others[@]} suites $1: ${others[*]}")
}
