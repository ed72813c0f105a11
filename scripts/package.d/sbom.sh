# shellcheck shell=bash disable=SC2154
# The SBOM of a release. Syft cannot look into the executable or into Krill, so it gets the records of what went in.

# make_sbom FILE
make_sbom() {
  local records=$staging/records syft
  syft=$(scripts/go-tool syft)
  mkdir -p "$records"/{etc,executable,krill}
  record_executable "$records/executable"
  record_krill "$records/krill"
  record_images "$records"
  SYFT_CHECK_FOR_APP_UPDATE=false SYFT_FILE_METADATA_SELECTION=none "$syft/syft" scan "dir:$records" --quiet \
    --override-default-catalogers=dpkg-db-cataloger,rust-cargo-lock-cataloger,javascript-package-cataloger,binary-classifier-cataloger \
    --source-name krillmanager --source-version "$apt_version" --output "cyclonedx-json@1.6=$1"
}

record_executable() {
  # Syft knows Node.js by this name.
  ln "$release/krillmanager" "$1/node"
  xargs --delimiter='\n' cp --parents --target-directory "$1" <dist/.bundled-packages
  dpkg-query --status libatomic1 | install -D /dev/stdin "$1/var/lib/dpkg/status"
}

record_krill() {
  local krill_version
  krill_version=$(jq -r .versions.krill "$release/images.json")
  if [[ $(jq -r .builds.krill "$release/images.json") == *+given.* ]]; then
    echo '! The SBOM lacks the crates of this Krill, because it was compiled elsewhere.' >&2
    printf '[[package]]\nname = "krill"\nversion = "%s"\n' "$krill_version" >"$1/Cargo.lock"
  elif [[ $(jq -r .builds.krill "$release/images.json") == *+* ]]; then
    cp docker/krill/Cargo.lock "$1/Cargo.lock"
  else
    read_cargo_lock "$krill_version" >"$1/Cargo.lock"
  fi
  # Without a source, Syft gives it no package URL.
  sed -i '/^name = "krill"$/a source = "registry+https://github.com/rust-lang/crates.io-index"' "$1/Cargo.lock"
}

read_cargo_lock() {
  # shellcheck source=/dev/null
  source scripts/bootstrap.d/rust.sh
  # Downloads the crate, if cargo has dropped it from its cache.
  (cd / && use_rust && cargo info --quiet --registry crates-io "krill@$1" >/dev/null) ||
    fail "cargo cannot get the source of Krill $1, for the SBOM" 'run scripts/bootstrap, then this again'
  tar -xOzf "$(find "${CARGO_HOME:-$HOME/.cargo}/registry/cache" -name "krill-$1.crate" -print -quit)" "krill-$1/Cargo.lock"
}

# dpkg's database of each image. A later layer replaces that of an earlier one.
record_images() {
  local saved=$staging/images name layer files
  mkdir "$saved"
  tar -xf "$release/images.tar" -C "$saved"
  jq -r '.[] | "\(.RepoTags[0] | split("/")[-1] | split(":")[0]) \(.Layers[])"' "$saved/manifest.json" |
    while read -r name layer; do
      mkdir -p "$1/images/$name"
      mapfile -t files < <(tar -tf "$saved/$layer" | grep -xE '([.]/)?(var/lib/dpkg/status|usr/lib/os-release)')
      [[ ${#files[@]} -eq 0 ]] || tar -xf "$saved/$layer" -C "$1/images/$name" "${files[@]}"
    done
  # Scanners need the Debian release to match its security advisories.
  cp "$1/images/krill/usr/lib/os-release" "$1/etc"
}
