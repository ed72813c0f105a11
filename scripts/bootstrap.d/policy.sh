# Debian packages start their services during installation, and enable them for the next boot.
# A policy-rc.d that exits with 101 prevents the first. The second is undone.

policy=/usr/sbin/policy-rc.d
saved_policy=$policy.before-krillmanager
made_policy=no

# without_services CMD…
without_services() (
  enabled=$(boot_links)
  trap 'allow_service_starts; disable_all_but "$enabled"' EXIT
  forbid_service_starts
  "$@"
)

boot_links() { find /etc/systemd/system/*.wants /etc/rc[2-5S].d -type l ! -name 'K*' 2>/dev/null || true; }

disable_all_but() {
  local link
  while read -r link; do
    case $link in
      # A new service may change the numbers of the others.
      /etc/rc*) [[ $1$'\n' == */S??"${link##*/S??}"$'\n'* ]] || mv "$link" "${link%/*}/K01${link##*/S??}" ;;
      *) rm "$link" ;;
    esac
  done < <(boot_links | grep -vxF -- "${1:-none}")
}

# If the operator's policy already forbids starts, it stays. Otherwise it is replaced and restored
# later.
forbid_service_starts() {
  ! forbids_starts || return 0
  made_policy=yes
  [[ ! -e $policy ]] || mv "$policy" "$saved_policy"
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
}

forbids_starts() {
  local answer=0
  [[ -x $policy ]] || return 1
  "$policy" docker start >/dev/null 2>&1 || answer=$?
  [[ $answer -eq 101 ]]
}

allow_service_starts() {
  [[ $made_policy == yes ]] || return 0
  rm -f "$policy"
  [[ ! -e $saved_policy ]] || mv "$saved_policy" "$policy"
  made_policy=no
}
