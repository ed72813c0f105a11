# This Node only has to start pnpm. The workspace has its own Node for builds and tests.

install_node() {
  ! has_node || return 0
  apt_install nodejs npm || fail 'cannot install Node' 'install Node 18 or newer with npx, then run this again'
  has_node || fail "Node $(node --version 2>/dev/null) is too old or npx is missing" 'install Node 18 or newer with npx'
}

has_node() {
  local version
  command -v npx >/dev/null && version=$(node --version 2>/dev/null) || return 1
  version=${version#v}
  [[ ${version%%.*} -ge 18 ]]
}

# Installs the workspace with the pnpm version that package.json names. pnpm keeps a copy of the
# lock file in node_modules. If the copy is the same, nothing has changed.
install_workspace() {
  cd "$root" || return
  if cmp -s pnpm-lock.yaml node_modules/.pnpm/lock.yaml && ! has_unlinked_package; then return; fi
  local pnpm said
  pnpm=$(sed -n 's/.*"packageManager": "\(pnpm@[0-9.]*\)".*/\1/p' package.json)
  say "installing the workspace with $pnpm"
  # It warns that the machine's Node is too old for each package, although none of them runs on that Node.
  said=$(npx --yes "$pnpm" install --frozen-lockfile 2>&1) || fail 'cannot install the workspace' "pnpm says: $said"
}

# A package of a new checkout has no node_modules yet, even if the lock file is the same.
has_unlinked_package() {
  local package
  for package in packages/*/; do
    grep -q '"dependencies"\|"devDependencies"' "$package/package.json" 2>/dev/null || continue
    [[ -d ${package}node_modules ]] || return 0
  done
  return 1
}
