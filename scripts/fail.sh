# shellcheck shell=bash

# fail MESSAGE HINT
fail() {
  printf '✗ %s\n  %s\n' "$1" "$2" >&2
  exit 1
}
