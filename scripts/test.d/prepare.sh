# Installs and builds what the chosen suites need. That takes minutes, and no test waits so long.

install_tools() {
  local purposes=(checks)
  [[ ${#suites[@]} -eq 0 ]] || purposes+=(unit)
  [[ ${suites[*]:-unit} == unit ]] || purposes+=(local)
  if [[ ${KRILLMANAGER_QUICK:-} ]]; then purposes+=(hosts); elif needs_hosts; then purposes+=(lab); fi
  scripts/bootstrap "${purposes[@]}"
}

build_for_suites() {
  local before=$failed
  [[ ${#suites[@]} -gt 0 ]] || return 0
  if is_among unit "${suites[@]}" || [[ ${KRILLMANAGER_ALL:-} ]]; then check 'build of pebble' scripts/go-tool pebble; fi
  if needs_hosts; then
    check 'build of the release' scripts/build
    [[ ${KRILLMANAGER_QUICK:-} ]] || check 'build of Routinator' scripts/cargo-tool routinator
  elif [[ ${suites[*]} != unit ]]; then
    check 'build of Krill' scripts/cargo-tool krill
  fi
  ! is_among upgrade "${suites[@]}" || check 'build of the last release' build_releases 5c30b340
  ! is_among package "${suites[@]}" || check 'build of release 9a20383' build_releases 9a20383
  ! is_among own-settings "${suites[@]}" || check 'build of release 85a6ef85' build_releases 85a6ef85
  ! is_among upgrade-all "${suites[@]}" || check 'build of earlier releases' build_releases 9a20383 85a6ef85 ${KRILLMANAGER_FULL:+5c30b340}
  [[ $failed -eq $before ]] || give_up 'no suite has run, because a build failed'
}

# build_releases COMMIT…: a clone without these commits skips their tests.
build_releases() {
  local commit
  for commit in "$@"; do ! has_commit "$commit" || scripts/earlier-release --trial "$commit" || return 1; done
}
