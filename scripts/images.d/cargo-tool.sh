# shellcheck shell=bash disable=SC2154
# Programs that Debian does not package, built with cargo once a machine.

# Prints "0.16.1" for krill, as pinned.
pinned_upstream() {
  jq -er --arg name "$1" '.upstream[$name]' "$lock"
}

# shellcheck source=/dev/null
source "$root/scripts/images.d/choose-krill.sh"
# shellcheck source=/dev/null
source "$root/scripts/bootstrap.d/rust.sh"

version_of() { if [ "$1" = krill ]; then echo "$krill_version"; else pinned_upstream "$1"; fi; }

# The patches of a program, in the order in which they apply.
patches_of() {
  [ "$1" != krill ] || [ "$krill_kind" = patched ] || return 0
  find "$root/docker" -path "$root/docker/$1/patches/*.patch" | LC_ALL=C sort
}

patch_names() { patches_of "$1" | sed -E 's|.*/[0-9]+-(.+)[.]patch$|\1|'; }

# Only the patched Krill has a lock file of ours. The others are built with the one that is published.
crates_lock_of() { [ "$1$krill_kind" != krillpatched ] || echo "$root/docker/krill/Cargo.lock"; }

# Prints "0.16.1+3f2a9c1b" for a program with patches: another patch or lock file makes another build.
build_name() {
  local patches
  [ "$1$krill_kind" != krillgiven ] || { echo "$krill_version+given.$krill_hash" && return; }
  patches=$({ patches_of "$1" && crates_lock_of "$1"; } | xargs --no-run-if-empty --delimiter='\n' cat)
  echo "$(version_of "$1")${patches:++$(sha256sum <<<"$patches" | cut -c1-8)}"
}

# With KRILLMANAGER_TRIAL=1, Krill is compiled without optimisation, unless the machine has the
# optimised one already. Prints the suffix that keeps all of such a build apart from a release.
trial_suffix() {
  [ "${KRILLMANAGER_TRIAL:-}" != 1 ] || [ "$krill_kind" = given ] || [ -d "$cache/krill-$(build_name krill)" ] || echo -trial
}

# patched_source NAME VERSION: prints a directory with the published source, our patches and our lock file.
patched_source() {
  local source=$cache/.$1-source crate patch
  # Downloads the crate, and checks it against the registry's index.
  (cd / && cargo info --quiet --registry crates-io "$1@$2" >/dev/null) || return 1
  crate=$(find "${CARGO_HOME:-$HOME/.cargo}/registry/cache" -name "$1-$2.crate" -print -quit)
  rm -rf "$source" && mkdir "$source" && tar -xzf "$crate" -C "$source" --strip-components=1 --touch || return 1
  while read -r patch; do
    patch --quiet --directory="$source" --strip=1 --fuzz=0 --input="$patch" >&2 || return 1
  done < <(patches_of "$1")
  [ -z "$(crates_lock_of "$1")" ] || cp "$(crates_lock_of "$1")" "$source/Cargo.lock" || return 1
  echo "$source"
}

# compile NAME VERSION TARGET: shows how far cargo is; its whole output only if it fails.
compile() {
  local log=$cache/.$1.log what=("$1" --version "$2")
  if [ -n "$(patches_of "$1")" ]; then
    what=(--path)
    what+=("$(patched_source "$1" "$2")") || return 1
  fi
  [ "$1" != krill ] || what+=(--bin krill --bin krillc)
  # Routinator only judges tests.
  if [ "$1" != krill ] || [ -n "$(trial_suffix)" ]; then
    what+=(--config profile.release.opt-level=0 --config profile.release.lto=false)
  fi
  # Without that, each login would take seconds.
  [ "$1$(trial_suffix)" != krill-trial ] || what+=(--config profile.release.package.scrypt.opt-level=3)
  # Paths of the machine that builds have no place in what is shipped. The compiled dependencies
  # stay, for the next patch and for the Krill of scripts/earlier-release.
  if RUSTFLAGS="--remap-path-prefix=${CARGO_HOME:-$HOME/.cargo}=/cargo" CARGO_TARGET_DIR=$cache/cargo-target \
    CARGO_TERM_PROGRESS_WHEN=always CARGO_TERM_PROGRESS_WIDTH=80 CARGO_TERM_COLOR=never \
    nice cargo install --locked "${what[@]}" --root "$3" 2>&1 | tee "$log" | show_progress "$1"; then
    rm "$log"
  else
    tr '\r' '\n' <"$log" | grep -v '^ *Building \[' | tail -40 >&2
    return 1
  fi
}

# Reads cargo's progress bar ("Building [==> ] 120/400: …", which ends in a carriage return). A
# terminal gets one line that changes, and a log a line for each quarter.
show_progress() {
  local text line quarter shown=0
  while IFS= read -r -d $'\r' text; do
    [[ $text =~ \]\ ([0-9]+)/([0-9]+) ]] || continue
    line="$1: ${BASH_REMATCH[1]} of ${BASH_REMATCH[2]} parts are compiled"
    quarter=$((4 * BASH_REMATCH[1] / BASH_REMATCH[2]))
    if [ -t 2 ]; then
      printf '\r\e[K%s' "$line" >&2
    elif [ "$quarter" -gt "$shown" ]; then
      say "$line"
    fi
    shown=$quarter
  done
  [ ! -t 2 ] || printf '\r\e[K' >&2
}

# Prints the directory that holds the binaries of NAME, building them if need be.
cargo_tool() {
  local name=$1 version built building
  [ "$name$krill_kind" != krillgiven ] || { echo "$krill_given" && return; }
  version=$(version_of "$name")
  built=$cache/$name-$(build_name "$name") building=$cache/.$name-$version.building
  [ "$name" != krill ] || built+=$(trial_suffix)
  if [ ! -x "$built/bin/$name" ]; then
    use_rust || fail "$name $version is not built yet and needs Rust ${rust_needed%.0} or newer" \
      "run scripts/bootstrap, which installs it if apt offers it"
    (
      flock --nonblock 8 || { say "$name is being compiled already" && flock 8; }
      [ -x "$built/bin/$name" ] && exit 0
      say "building $name $version with cargo, once on this machine: some minutes"
      compile "$name" "$version" "$building" || exit 1
      rm -rf "$built" && mv "$building" "$built"
    ) 8>"$cache/.$name.lock" || fail "cargo could not build $name $version" "read the end of its output above"
  fi
  echo "$built/bin"
}
