# Unpacks programs for the tests. It does not install them, because their services would then start at
# the next boot.

firewall_packages=(ufw firewalld python3-firewall python3-dbus python3-nftables python3-gi python3-cap-ng
  libgirepository-1.0-1 gir1.2-glib-2.0)
ansible_packages=(ansible-core python3-jinja2 python3-markupsafe python3-packaging python3-resolvelib python3-yaml
  python3-cryptography python3-cffi-backend)

# These run from any directory, so a user without root can have them.
movable_packages=(jq shellcheck rpki-client fort-validator rsync curl strace rclone attr procps xz-utils patch make)

unpack_test_programs() {
  ! is_for local unit lab || unpack nginx nginx libnginx-mod-stream
  is_for unit lab || return 0
  unpack firewalls "${firewall_packages[@]}"
  # From Debian 13 on, promtool is a package of its own.
  # shellcheck disable=SC2046
  [[ -d $cache/prometheus ]] || unpack prometheus prometheus $(apt-cache pkgnames promtool | grep -x promtool)
  unpack monitoring-plugins monitoring-plugins-basic
  unpack rsyslog rsyslog libestr0 libfastjson4
  unpack softhsm softhsm2 libsofthsm2
  unpack tinyproxy tinyproxy-bin
  ! is_for all-suites || unpack ansible "${ansible_packages[@]}"
  install_s3_server
}

# unpack_for_user PACKAGE…: path.sh then finds their programs.
unpack_for_user() {
  local package others program
  mapfile -t others < <(printf '%s\n' "$@" | grep -vxFf <(printf '%s\n' "${movable_packages[@]}"))
  has_node || others+=(nodejs npm)
  [[ ${#others[@]} -eq 0 ]] || ask_administrator "${others[@]}"
  mkdir -p "$user_programs"
  for package; do
    mapfile -t others < <(apt-get install --simulate --no-install-recommends "$package" | awk '/^Inst lib/ { print $2 }')
    unpack "$package" "$package" "${others[@]}"
    for program in "$cache/$package"/root/{usr/,}{,s}bin/*; do
      [[ -x $program ]] || continue
      printf '#!/bin/sh\nLD_LIBRARY_PATH=%q:%q exec %q "$@"\n' "$cache/$package"/root/{usr/,}"lib/$(uname -m)-linux-gnu" \
        "$program" >"$user_programs/${program##*/}"
      chmod +x "$user_programs/${program##*/}"
    done
  done
}

# Debian has no small S3 server, and building one takes minutes.
install_s3_server() {
  local version=2024.12.18.13.15.44 place
  place=$cache/minio-$version
  [[ ! -x $place/bin/minio ]] || return 0
  if ! command -v micromamba >/dev/null; then
    say '! there is no micromamba, which installs MinIO: rclone is tested with WebDAV only'
    return
  fi
  say "installing an S3 server for tests: MinIO $version"
  micromamba create --yes --quiet --prefix "$place" --override-channels --channel conda-forge \
    "minio-server=$version" >/dev/null || say '! cannot install MinIO: rclone is tested with WebDAV only'
}

# unpack NAME PACKAGE…: the files of these packages are then in NAME/root in the cache.
unpack() {
  local place=$cache/$1 fresh file
  [[ ! -d $place ]] || return 0
  say "unpacking: ${*:2}"
  apt_update
  mkdir -p "${place%/*}"
  fresh=$(mktemp -d "$place.XXXXXX")
  mkdir "$fresh/packages"
  # Without apt's sandbox, because the sandbox user cannot read our home directory.
  if (cd "$fresh/packages" && apt-get download -qq -o APT::Sandbox::User=root "${@:2}" >/dev/null); then
    for file in "$fresh"/packages/*.deb; do dpkg --extract "$file" "$fresh/root"; done
    # Files that ufw's installation script would copy.
    [[ ! -d $fresh/root/usr/share/ufw ]] || cp "$fresh"/root/usr/share/ufw/*.{rules,init,conf} "$fresh/root/etc/ufw/"
    rm -r "$fresh/packages"
    mv -T "$fresh" "$place" 2>/dev/null || rm -r "$fresh"
  else
    rm -r "$fresh"
    say "! cannot download these packages: are apt's lists current?"
  fi
}
