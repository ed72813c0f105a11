# shellcheck shell=bash
# Each machine compiles Krill once. An operator's Debian server does that with the Rust from apt,
# so this is the newest one that Debian 12 and 13 offer.

rust_needed=1.96.0

# KRILLMANAGER_KRILL may name Krill's programs.
needs_rust() { is_for lab || { is_for compiler local hosts && [[ ! -e ${KRILLMANAGER_KRILL-} ]]; }; }

# Puts a Rust that is new enough first in PATH. Ubuntu's rustc-1.96 has its plain names in a directory of its own.
use_rust() {
  local rustc
  for rustc in rustc /usr/lib/rust-*/bin/rustc; do
    is_new_enough "$("$rustc" --version 2>/dev/null | awk '{ print $2 }')" || continue
    [[ $rustc == rustc ]] || PATH=${rustc%/*}:$PATH
    return 0
  done
  return 1
}

# Prints the packages of a Rust that is new enough. Debian's has the suffix -web, and Ubuntu's its version.
rust_packages() {
  local name found
  for name in rustc rustc-web $(apt-cache pkgnames rustc- | grep -xE 'rustc-[0-9.]+' | sort -rV); do
    found=$(apt-cache show --no-all-versions "$name" 2>/dev/null | awk '$1 == "Version:" { print $2 }') || continue
    is_new_enough "${found%%[+~-]*}" || continue
    printf '%s\n' "$name" "cargo${name#rustc}"
    return
  done
}

install_rust() {
  local packages
  ! use_rust || return 0
  apt_update
  mapfile -t packages < <(rust_packages)
  [[ $EUID -eq 0 ]] || fail "Krill needs Rust $rust_needed or newer" \
    "install it from https://rustup.rs${packages[0]:+, or as root: apt-get install ${packages[*]}}"
  if [[ ${#packages[@]} -eq 0 ]]; then
    say "! apt offers no Rust $rust_needed or newer: install it from https://rustup.rs, then run this again"
  elif ! apt_install "${packages[@]}"; then
    say "! cannot install them beside the Rust that is there; to replace it: apt-get install ${packages[*]}"
  fi
}

is_new_enough() { [[ -n $1 && $(printf '%s\n' "$rust_needed" "$1" | sort -V | head -1) == "$rust_needed" ]]; }
