# shellcheck shell=bash disable=SC2034
# Which Krill is built: the value of KRILLMANAGER_KRILL, or of --krill.

# Sets krill_kind (patched, unpatched or given) and krill_version.
choose_krill() {
  local choice=${KRILLMANAGER_KRILL:-patched}
  if [[ $choice == patched || $choice == unpatched ]]; then
    krill_kind=$choice krill_version=$(pinned_upstream krill)
  elif [[ $choice =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9a-z.]+)?$ ]]; then
    krill_kind=unpatched krill_version=$choice
  elif [[ -d $choice || ($choice == *.deb && -f $choice) ]]; then
    krill_kind=given
    take_programs "$choice"
  else
    fail "there is no Krill \"$choice\"" \
      'name "patched", "unpatched", a version such as 0.16.1, a directory with krill and krillc, or a .deb file'
  fi
  # Earlier ones have no Unix socket, and other keys in krill.conf.
  [ "$(printf '%s\n' 0.16.0 "${krill_version%%-*}" | sort -V | head -1)" = 0.16.0 ] ||
    fail "Krill $krill_version is too old" 'take 0.16.0 or later. "krillmanager restore" converts older data'
}

# Sets krill_given to a directory with the programs, and krill_hash to the start of their checksum.
take_programs() {
  local from=$1 inside name said
  if [ -f "$from" ]; then
    from=$cache/krill-deb-$(sha256sum <"$1" | cut -c1-16)
    if [ ! -d "$from" ]; then
      dpkg-deb --extract "$1" "$from.$$" || fail "$1 is no Debian package" 'download it again'
      mv "$from.$$" "$from"
    fi
  fi
  for inside in '' /bin /usr/bin; do
    krill_given=$from$inside
    [ ! -f "$krill_given/krill" ] || break
  done
  for name in krillc krill; do
    [ -f "$krill_given/$name" ] || fail "$1 has no program $name" 'it needs both krill and krillc'
    said=$("$krill_given/$name" --version 2>&1) ||
      fail "$name from $1 does not run here: $said" "take the build for this machine's CPU and Debian release"
  done
  [[ $said =~ ^[Kk]rill\ ([0-9][0-9A-Za-z.-]*)$ ]] || fail "$1 has no Krill: its version is \"$said\"" 'name another one'
  krill_version=${BASH_REMATCH[1]}
  krill_given=$(readlink -f "$krill_given")
  krill_hash=$(cat "$krill_given"/{krill,krillc} | sha256sum | cut -c1-8)
}
