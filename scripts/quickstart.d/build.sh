# shellcheck shell=bash
# Compiling Krill takes longest, so it starts first. Packages and images are made meanwhile.

build_release() (
  say 'installing what this machine lacks, and building the release'
  cd "${root:?}" || exit
  scripts/bootstrap compiler
  # The compiler gets a process group, so that it can be stopped if another step fails.
  set -m
  scripts/cargo-tool krill </dev/null >/dev/null &
  compiler_pid=$!
  set +m
  trap 'kill -- "-$compiler_pid" 2>/dev/null || true' EXIT
  scripts/bootstrap hosts
  # Krill's image waits for the compiler's lock.
  scripts/build >&2
)
