# Each machine compiles Krill 0.16.1 and Routinator 0.15.2 once. They need Rust 1.88 or newer.

rust_needed=1.88.0

# KRILLMANAGER_KRILL may name Krill's programs. Only the suites compile Routinator.
needs_rust() { is_for lab || { is_for local hosts && [[ ! -e ${KRILLMANAGER_KRILL-} ]]; }; }

install_rust() {
  local suffix found
  if is_new_enough "$(rustc --version 2>/dev/null | awk '{ print $2 }')"; then return; fi
  [[ $EUID -eq 0 ]] || fail "Krill needs Rust $rust_needed or newer" \
    'install it from https://rustup.rs, or as root: apt-get install rustc-web cargo-web'
  apt_update
  # Debian's security archive has a newer Rust for web browsers, under other package names.
  for suffix in '' -web; do
    found=$(apt-cache policy "rustc$suffix" | awk '/Candidate:/ { print $2 }')
    is_new_enough "${found%%[+~-]*}" || continue
    apt_install "rustc$suffix" "cargo$suffix" && return
    say "! cannot install them beside the Rust that is there; to replace it: apt-get install rustc$suffix cargo$suffix"
    return
  done
  say "! no Rust $rust_needed or newer, also not in Debian's archive: install it from https://rustup.rs, then run this again"
}

is_new_enough() { [[ -n $1 && $(printf '%s\n' "$rust_needed" "$1" | sort -V | head -1) == "$rust_needed" ]]; }
