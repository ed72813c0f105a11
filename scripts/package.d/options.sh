# shellcheck shell=bash disable=SC2034,SC2154
# The options of a release, for scripts/package and scripts/refresh.

# shellcheck source=scripts/package.d/signing.sh
source scripts/package.d/signing.sh

# Sets krill (the options for scripts/build), key (a fingerprint, or empty), repository and has_sbom.
read_release_options() {
  local help="see scripts/${0##*/} --help"
  krill=() key='' repository='' has_sbom=true
  while [[ $# -gt 0 ]]; do
    if [[ $1 == --no-sbom ]]; then
      has_sbom=false
      shift
      continue
    fi
    [[ $1 != --*=* ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
    [[ $1 =~ ^--(krill|key|repository)$ ]] || fail "unknown option $1" "$help"
    [[ ${2-} && $2 != --* ]] || fail "$1 needs a value" "$help"
    case $1 in
      --krill) krill=(--krill "$2") ;;
      --key) key=$2 ;;
      --repository) repository=$(cd "$called_in" && realpath -m "$2") ;;
    esac
    shift 2
  done
  [[ $key || ! $repository ]] || fail '--repository needs --key' 'apt refuses a repository that is not signed'
  repository=${repository:-dist/apt}
  [[ ! $key ]] || choose_key
}

# A wrong key has to fail now, and not after Krill is compiled.
choose_key() {
  local found
  hash gpg sqv apt-ftparchive 2>/dev/null ||
    fail 'signing needs gpg, sqv and apt-ftparchive' 'apt-get install gnupg sqv apt-utils'
  [[ ! -f $key ]] || fail "--key takes the name of a key, and $key is a file" "run \"gpg --import $key\" first"
  # A capital S: the key or one of its subkeys can sign today.
  mapfile -t found < <(gpg --list-secret-keys --with-colons -- "$key" 2>/dev/null |
    awk -F: '$1 == "sec" { signs = $12 ~ /S/ } $1 == "fpr" && signs { print $10; signs = 0 }')
  [[ ${#found[@]} -gt 0 ]] || fail "gpg has no secret key \"$key\" that can sign" \
    "see \"gpg --list-secret-keys\", or make one: gpg --quick-generate-key ${key@Q} ed25519 sign never"
  [[ ${#found[@]} -eq 1 ]] || fail "\"$key\" names ${#found[@]} keys" "give one fingerprint: ${found[*]}"
  key=${found[0]}
  # gpg gets its text on stdin, so it would not find the terminal to ask for a passphrase.
  [[ ! -t 0 ]] || export GPG_TTY=${GPG_TTY:-$(tty)}
  sign_for_apt <<<'A test of the key' >/dev/null
}
