# shellcheck shell=bash disable=SC2154
# Signs with gpg, and verifies with sqv. Debian 13's apt uses sqv, which refuses keys that gpg accepts.

# sign --clearsign|--detach-sign: from stdin to stdout.
sign() {
  gpg --armor --digest-algo SHA512 --local-user "$key" "$1" ||
    fail "gpg cannot sign with the key $key" 'see its message above, then run this again'
}

public_key() {
  gpg --armor --export --export-options export-minimal "$key"
}

# As "sign --clearsign", but fails if Debian 13 would refuse the result.
sign_for_apt() (
  directory=$(mktemp -d)
  trap 'rm -rf "$directory"' EXIT
  sign --clearsign >"$directory/signed"
  public_key >"$directory/key"
  # Debian 12's sqv takes only a detached signature. The last line break is not signed.
  sed '1,/^$/d; /^-----BEGIN PGP SIGNATURE/,$d' "$directory/signed" | head -c -1 >"$directory/text"
  sed -n '/^-----BEGIN PGP SIGNATURE/,$p' "$directory/signed" >"$directory/signature"
  sqv --keyring "$directory"/{key,signature,text} >/dev/null ||
    fail "Debian 13 would refuse a repository that is signed with the key $key: see sqv's reason above" \
      "if that is SHA1, renew the self-signature: gpg --cert-digest-algo SHA512 --quick-set-expire $key never
  Otherwise, or for a subkey, make a new key: gpg --quick-generate-key NAME ed25519 sign never"
  cat "$directory/signed"
)
