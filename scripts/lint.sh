#!/usr/bin/env bash
# Runs the checks below and fails if any of them finds a problem. make check also runs the .NET analyzers.
#   formatting           dotnet csharpier check
#   shell scripts        ShellCheck from the PATH, or else the pinned build in .cache/
#                        Set SHELLCHECK=PROGRAM to use another executable, or SHELLCHECK=none to skip the check.
#   workflows            actionlint from the PATH, or else the pinned build in .cache/
#                        Set ACTIONLINT=PROGRAM to use another executable, or ACTIONLINT=none to skip the check.
#   C# line length       Lines must not exceed max_line_length in .editorconfig.
#   CONTRIBUTING.md      Every path that it mentions must exist.
#   C# conventions       CancellationToken parameters must be named cancellationToken. ConfigureAwait(true or false) is not allowed.
#                        Programs that .NET starts must not use bubblewrap's --die-with-parent.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

wrong=0

# rule TITLE: reads violations (FILE:LINE:TEXT) from standard input. If it reads any, it prints them and marks the run as failed.
rule() {
  local found
  found=$(cat)
  [ -n "$found" ] || return 0
  echo "lint: $1:" >&2
  cut -c 1-200 <<<"$found" | sed 's#^\./#  #' >&2
  wrong=1
}

# CSharpier walks through ignored folders too, which takes minutes once .cache/ holds container images.
folders=(src tests sandbox demo bench)
sources() { find "${folders[@]}" \( -name obj -o -name bin \) -prune -o -name '*.cs' -print0; }

longest=$(sed -n 's/^max_line_length = //p' .editorconfig)
# The UTF-8 locale makes grep count characters instead of bytes.
rule "lines longer than $longest characters" < <(sources | LC_ALL=C.UTF-8 xargs -0 grep -HnE "^.{$((longest + 1))}")
# An override keeps the parameter name of its base method, such as stoppingToken in BackgroundService.
rule 'CancellationToken parameters must be named cancellationToken' < <(
  sources | xargs -0 grep -HnE '\bCancellationToken\?? [a-z][A-Za-z]*( = default| = null)?[,)]' \
    | grep -vE '\bCancellationToken\?? cancellationToken\b|\boverride .*\(CancellationToken stoppingToken\)'
)
rule 'ConfigureAwait is unnecessary, because this project has no synchronization context' < <(sources | xargs -0 grep -HnE 'ConfigureAwait\((true|false)\)')
rule 'do not use --die-with-parent, because the kernel kills the program when .NET retires the thread that started it' < <(
  sources | xargs -0 grep -HnF '"--die-with-parent"' | grep -vF 'The parent is nsenter'
)

# The backticks match Markdown code spans and are not command substitutions.
# shellcheck disable=SC2016
rule 'CONTRIBUTING.md mentions paths that do not exist' < <(
  grep -oE '`[a-zA-Z.]+/[^` ]*`|`[A-Z][A-Za-z.]+\.(sln|props)`' CONTRIBUTING.md | tr -d '`' | while read -r path; do
    [ "$path" = .cache/ ] || [ -e "$path" ] || echo "CONTRIBUTING.md: $path"
  done
)

if [ "${SHELLCHECK:-}" != none ]; then
  cached=${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}/tools/shellcheck
  shellcheck=${SHELLCHECK:-$(command -v shellcheck || echo "$cached")}
  [ "$shellcheck" != "$cached" ] || scripts/binaries.sh shellcheck >&2
  if [ -x "$shellcheck" ]; then
    "$shellcheck" -x scripts/*.sh scripts/*/*.sh .ci/* >&2 || wrong=1
  else
    echo "lint: cannot find shellcheck. Install it, or set SHELLCHECK to its path. To skip this check, set SHELLCHECK=none" >&2
    wrong=1
  fi
fi

if [ "${ACTIONLINT:-}" != none ]; then
  cached=${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}/tools/actionlint
  actionlint=${ACTIONLINT:-$(command -v actionlint || echo "$cached")}
  [ "$actionlint" != "$cached" ] || scripts/binaries.sh actionlint >&2
  if [ "$actionlint" != "$cached" ] || [ -x "$cached" ]; then
    "$actionlint" -shellcheck "${shellcheck:-}" .github/workflows/*.yaml examples/ci/github-preview.yaml >&2 || wrong=1
  else
    echo "skipped: actionlint is missing. Install actionlint or micromamba, or set ACTIONLINT to the path of actionlint" >&2
    [ -z "${TEST_REQUIRE_TOOLS:-}" ] || wrong=1
  fi
fi

if ! dotnet tool restore --verbosity quiet >/dev/null || ! dotnet csharpier check --use-cache "${folders[@]}" >&2; then
  echo "lint: some files are not formatted. Run make format" >&2
  wrong=1
fi
exit $wrong
