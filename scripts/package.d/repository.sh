# shellcheck shell=bash disable=SC2154
# The signed apt repository. It is static files, so any web server can serve it.

# add_to_repository PACKAGE…: prints the repository's directory.
add_to_repository() {
  local package
  for package; do check_version "$package"; done
  mkdir -p "$repository/pool"
  for package; do place "$package" "$(pool_file "$package")"; done
  write_index
  echo "$repository"
}

# With apt's version, which differs after a refresh.
pool_file() {
  # shellcheck disable=SC2016
  echo "$repository/pool/$(dpkg-deb --show --showformat '${Package}_${Version}_${Architecture}' "$1").deb"
}

check_version() {
  local kept other
  kept=$(pool_file "$1")
  # Two builds with one version could not be told apart, and the nodes of a cluster need the same one.
  [[ ! -e $kept ]] || cmp -s "$1" "$kept" ||
    fail "$kept is another build with the same version" \
      'scripts/refresh, with the same options, makes a higher version. If no server has that build, delete it instead'
  for other in "${kept%_*_*}"_*.deb; do
    [[ -e $other ]] || continue
    dpkg --compare-versions "$(dpkg-deb --field "$other" Version)" le "$(dpkg-deb --field "$1" Version)" ||
      echo "! apt prefers $other to this build, because its version is higher." >&2
  done
}

# Until all is signed, servers get the former index.
write_index() {
  local new=$staging/stable list=main/binary-$architecture/Packages field fields=()
  mkdir -p "$new/${list%/*}" "$repository/dists/stable/${list%/*}"
  (cd "$repository" && apt-ftparchive packages pool) >"$new/$list"
  for field in Origin='Krill Manager' Suite=stable Codename=stable Components=main Architectures="$architecture"; do
    fields+=(-o "APT::FTPArchive::Release::$field")
  done
  # With today's date: apt ignores an index that is older than the one it has.
  env -u SOURCE_DATE_EPOCH apt-ftparchive "${fields[@]}" release "$new" | sign_for_apt >"$staging/InRelease"
  public_key >"$staging/key"
  place "$staging/key" "$repository/krillmanager.asc"
  place "$new/$list" "$repository/dists/stable/$list"
  place "$staging/InRelease" "$repository/dists/stable/InRelease"
}

place() {
  cp "$1" "$2.part"
  mv "$2.part" "$2"
}
