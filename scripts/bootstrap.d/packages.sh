# Debian packages by purpose.

# is_for PURPOSE…: whether one of them is asked for.
is_for() {
  local purpose
  for purpose; do [[ " ${purposes[*]} " != *" $purpose "* ]] || return 0; done
  return 1
}

# Without one of these, nothing of the purpose works.
needed_packages() {
  [[ ${purposes[*]} == compiler ]] || echo libatomic1
  ! is_for compiler checks local unit hosts lab || echo jq
  ! is_for checks || echo git shellcheck
  ! is_for local unit hosts lab || echo rsync rpki-client curl openssl procps util-linux ca-certificates
  ! is_for compiler local hosts lab || echo gcc libc6-dev make pkg-config libssl-dev patch ca-certificates
  ! is_for hosts lab || echo systemd dbus docker.io glusterfs-server glusterfs-client iptables iproute2 kmod attr \
    nftables e2fsprogs xfsprogs mmdebstrap debian-archive-keyring binutils patchelf xz-utils
  ! is_for lab || echo gpg gpg-agent sqv apt-utils
  # From Debian 13 on, the client is a package of its own.
  if is_for hosts lab && ! command -v docker >/dev/null && ! grep -qs '^12[.]' /etc/debian_version &&
    grep -qx ID=debian /etc/os-release; then echo docker-cli; fi
}

# Without one of these, some tests fail.
test_packages() {
  ! is_for unit lab || echo fort-validator strace python3 rclone xz-utils attr gcc libc6-dev iproute2 iptables nftables \
    dbus zsh groff-base
  ! is_for browser lab || echo chromium-headless-shell
  ! is_for faketime lab || echo libfaketime
  ! is_for lab || echo busybox-static logrotate psmisc haproxy varnish vde-switch vde-wirefilter
  ! is_for all-suites || echo qemu-system-x86 openssh-client python3-apt
}

# Reads names of packages, and prints those that the machine lacks.
only_missing() {
  local package installed
  installed=$(dpkg-query --show --showformat '${Package} ${db:Status-Status}\n')
  for package in $(xargs -n 1 | sort -u); do
    grep -qxF "$package installed" <<<"$installed" || has_other "$package" || echo "$package"
  done
}

has_other() {
  case $1 in
    # Docker's own packages also work. They cannot be installed together with Debian's.
    docker.io) command -v dockerd >/dev/null ;;
    pkg-config) command -v pkg-config >/dev/null ;;
    *) [[ $EUID -ne 0 && -d $cache/$1 ]] ;;
  esac
}

install_packages() {
  local missing package
  mapfile -t missing < <({ needed_packages && test_packages; } | only_missing)
  [[ ${#missing[@]} -gt 0 ]] || return 0
  if [[ $EUID -ne 0 ]]; then
    unpack_for_user "${missing[@]}"
  elif ! apt_install "${missing[@]}"; then
    # So one unavailable package does not prevent the installation of the others.
    for package in "${missing[@]}"; do apt_install "$package" || true; done
  fi
  package=$(test_packages | only_missing | xargs)
  [[ -z $package ]] || say "! without these some tests fail: $package"
  package=$(needed_packages | only_missing | xargs)
  [[ -z $package ]] || fail "apt could not get: $package" 'see /etc/apt/sources.list, then run this again'
}

# A failure is no reason to stop, because most packages can be installed with old lists.
apt_update() {
  [[ $EUID -eq 0 && -z ${has_lists:-} ]] || return 0
  has_lists=1
  apt-get update -qq || say '! apt-get update failed; trying with the lists that are there'
}

ask_administrator() {
  fail "this machine lacks packages that only root can install" "as root: apt-get install --no-install-recommends $*"
}

apt_install() {
  [[ $EUID -eq 0 ]] || ask_administrator "$@"
  say "installing with apt: $*"
  apt_update
  DEBIAN_FRONTEND=noninteractive DEBCONF_NOWARNINGS=yes without_services \
    apt-get install --yes -qq --no-remove --no-install-recommends "$@" >/dev/null
}
