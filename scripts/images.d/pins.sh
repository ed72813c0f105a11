# shellcheck shell=bash
# Which versions of Debian's packages a build takes. Debian drops a version when it has a newer one,
# and a whole release some years later. So the lock file is compared with what is offered today,
# before anything is named or installed. It needs base.sh.

public_mirror=http://deb.debian.org
archive_mirror=http://archive.debian.org
# The only package of the former Debian. Only some libraries of HSMs need it.
former_library=libunistring2

# possible_sources own|public|archive SUITE
possible_sources() {
  local deb="deb [signed-by=$debian_keyring]"
  case $1 in
    own) debian_sources "$2" ;;
    public)
      echo "$deb $public_mirror/debian $2 main"
      echo "$deb $public_mirror/debian-security $2-security main"
      ;;
    archive) echo "$deb $archive_mirror/debian $2 main" ;;
  esac
}

# read_offers SUITE DIRECTORY NAME…: writes the first sources that have this Debian to DIRECTORY/SUITE.list,
# and adds a line "NAME VERSION" to DIRECTORY/offers for each version there, the newest first.
read_offers() {
  local suite=$1 directory=$2 mirror
  # Lists of its own, because the machine may run another Debian than the images.
  local apt=(-o Dir::Etc::SourceList="$directory/$suite.list" -o Dir::Etc::SourceParts=- -o Acquire::Languages=none
    -o Dir::State::Lists="$directory/$suite" -o Dir::Cache="$directory/$suite" -o Dir::State::Status=/dev/null
    -o APT::Sandbox::User=root -o Acquire::GzipIndexes=false -o Dir::Cache::pkgcache=pkgcache.bin)
  mkdir -p "$directory/$suite/partial"
  for mirror in own public archive; do
    possible_sources "$mirror" "$suite" >"$directory/$suite.list"
    [ -s "$directory/$suite.list" ] || continue
    apt-get "${apt[@]}" update -qq --error-on=any 2>>"$directory/$suite.log" || continue
    [ "$mirror" != archive ] || echo "! Only Debian's archive offers $suite. It has no security updates." >&2
    apt-cache "${apt[@]}" madison "${@:3}" | awk '{ print $1, $3 }' >>"$directory/offers"
    return 0
  done
  rm "$directory/$suite.list"
  cat "$directory/$suite.log" >&2
  return 1
}

# choose_version pinned|newest PINNED OFFERED…: prints nothing if no version will do.
choose_version() {
  local rule=$1 pinned=$2 version
  shift 2
  [ "$rule" = pinned ] || { echo "${1-}" && return; }
  for version; do [ "$version" != "$pinned" ] || { echo "$version" && return; }; done
  for version; do [ "${version%-*}" != "${pinned%-*}" ] || { echo "$version" && return; }; done
  if [ $# -gt 0 ] && dpkg --compare-versions "$1" gt "$pinned"; then echo "$1"; fi
}

# resolve_pins pinned|newest LOCK DIRECTORY: prints "NAME PINNED CHOSEN" for each package. CHOSEN is empty
# for the former library if nobody offers it. Their sources are then DIRECTORY/*.list, an absolute path.
# "pinned" takes the pin, else the newest revision of the same upstream version, else a newer version.
resolve_pins() {
  local rule=$1 lock=$2 directory=$3 pins suite name pinned chosen offered missing=''
  pins=$(jq -r '.packages[] | to_entries[] | "\(.key) \(.value)"' "$lock") suite=$(jq -r .base.suite "$lock")
  # shellcheck disable=SC2046
  read_offers "$suite" "$directory" $(cut -d' ' -f1 <<<"$pins" | grep -vx "$former_library") ||
    fail "apt cannot get the package lists of Debian $suite" 'see its messages above, and check the network and /etc/apt/sources.list'
  if grep -q "^$former_library " <<<"$pins"; then
    read_offers "$(jq -r .base.former "$lock")" "$directory" "$former_library" || true
  fi
  while read -r name pinned; do
    mapfile -t offered < <(awk -v name="$name" '$1 == name && !seen[$2]++ { print $2 }' "$directory/offers")
    chosen=$(choose_version "$rule" "$pinned" "${offered[@]}")
    [[ $chosen || $name == "$former_library" ]] || missing+=", $name $pinned (offered: ${offered[*]:-none})"
    echo "$name $pinned $chosen"
  done <<<"$pins"
  [ -z "$missing" ] || fail "Debian $suite offers neither the pinned version nor a newer one of${missing#,}" \
    "add Debian's security updates to this machine's apt sources, or correct docker/images.lock.json"
}

# resolve_lock pinned|newest LOCK DIRECTORY: writes DIRECTORY/lock.json, with the versions that can be
# installed today. Its "replacedPins" has the pins that it does not follow.
resolve_lock() {
  local name pinned chosen
  resolve_pins "$@" >"$3/chosen"
  while read -r name pinned chosen; do
    if [ -z "$chosen" ]; then
      echo "! Debian no longer offers $name. The images lack it: see docs/hsm.md if you use an HSM." >&2
    elif [[ $1 == pinned && $chosen != "$pinned" ]]; then
      echo "! Debian no longer offers $name $pinned. The images get $chosen; scripts/refresh updates the pins." >&2
    fi
  done <"$3/chosen"
  jq --rawfile lines "$3/chosen" '
    ($lines | split("\n")[:-1] | map(split(" ") | { key: .[0], value: .[2] }) | from_entries) as $chosen
    | .replacedPins = (.packages | add | with_entries(select(.value != $chosen[.key])))
    | .packages[] |= with_entries(.value = $chosen[.key] | select(.value != ""))' "$2" >"$3/lock.json"
}

# Lets the copy of an earlier release in this directory build with today's packages, from the sources that have them.
update_earlier_checkout() {
  mkdir .offered
  resolve_lock newest docker/images.lock.json "$PWD/.offered"
  mv .offered/lock.json docker/images.lock.json
  printf 'debian_sources() { echo %q; }\nimage_sources() { echo %q; }\n' \
    "$(<".offered/$(jq -r .base.suite docker/images.lock.json).list")" "$(cat .offered/*.list)" >>scripts/images.d/base.sh
}
