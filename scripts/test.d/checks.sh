# The static checks.

pnpm() { npx --yes pnpm@12.21.0 "$@"; }

check_format() { check format pnpm run format; }
check_lint() { check 'lint and import boundaries' pnpm run lint; }
check_types() { check types pnpm run types; }
check_unused() { check 'unused code' pnpm run unused; }

check_scripts() {
  check 'syntax of scripts' parse_scripts
  # A clone without history cannot tell which scripts are new.
  if has_commit "$before_shellcheck"; then check ShellCheck lint_scripts; else skipped+=('ShellCheck: no history'); fi
}

# A script that has not changed since this commit is left as it is.
before_shellcheck=5c30b340

has_commit() { git cat-file -e "$1^{commit}" 2>/dev/null; }

parse_scripts() { git ls-files | only_scripts | xargs -n 1 bash -n; }

lint_scripts() {
  { git diff --name-only "$before_shellcheck" && git ls-files --others --exclude-standard; } | only_scripts |
    xargs --no-run-if-empty shellcheck --external-sources
}

only_scripts() {
  local file
  grep -E '(/[^/.]+|[.]sh)$' | while read -r file; do
    [[ -f $file ]] || continue
    if [[ $file == *.sh ]] || head -1 "$file" | grep -qE '^#!.*\b(ba)?sh$'; then printf '%s\n' "$file"; fi
  done
}
