# Unpacks programs for the tests. It does not install them, because their services would then start at
# the next boot.

firewall_packages=(ufw firewalld python3-firewall python3-dbus python3-nftables python3-gi python3-cap-ng
  libgirepository-1.0-1 gir1.2-glib-2.0)
ansible_packages=(ansible-core python3-jinja2 python3-markupsafe python3-packaging python3-resolvelib python3-yaml
  python3-cryptography python3-cffi-backend)

unpack_test_programs() {
  unpack firewalls "${firewall_packages[@]}"
  unpack nginx nginx libnginx-mod-stream
  unpack prometheus prometheus
  unpack rsyslog rsyslog libestr0 libfastjson4
  unpack softhsm softhsm2 libsofthsm2
  unpack tinyproxy tinyproxy-bin
  [[ ${KRILLMANAGER_FULL:-} != 1 ]] || unpack ansible "${ansible_packages[@]}"
  install_s3_server
}

# Debian has no small S3 server, and building one takes minutes.
install_s3_server() {
  local version=2024.12.18.13.15.44 place
  place=${XDG_CACHE_HOME:-$HOME/.cache}/krillmanager/minio-$version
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
  local place=${XDG_CACHE_HOME:-$HOME/.cache}/krillmanager/$1 fresh file
  [[ ! -d $place ]] || return 0
  say "unpacking for tests: ${*:2}"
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
    say "! cannot download these packages: tests will fail"
  fi
}
