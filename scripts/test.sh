#!/usr/bin/env bash
# Builds and runs the tests of the solution, or of the projects named; the last line sums what the result files say.
# Usage: test.sh [--check | --fetch] [PROJECT.csproj[=CLASS]…]
#   --fetch   fetches the programs that tests start, while the build runs.
#   --check   only what is quick and starts no process: without the traits starts=processes and takes=long. The kernel refuses to start
#             one (tests/NoProcesses.cs), so a test that lacks the trait fails.
# TEST_PAUSES=1 stops the tests, and all that they start, for two seconds now and then (scripts/pauses.sh).
# Where no project is named, sources and scripts are looked at, too (scripts/lint.sh); what is wrong there counts as one failed test.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

# A project that hangs must not take the others' result with it: it is ended, counted as failed, and the rest goes on.
# A single test that hangs ends earlier than that, by itself and with the place where it waits (tests/TestTimeLimit.cs).
limit=${TEST_PROJECT_LIMIT:-2700} # seconds for one project; the longest takes about a third of it on two slow cores
all=${TEST_LIMIT:-5000}           # seconds for all of them
slow=120                          # seconds after which a test still running is named

traits=()
if [ "${1:-}" = --check ]; then
  shift
  traits=(-trait tier=check)
  export TEST_NO_PROCESSES=1

  # A quick test that waits for something in vain says so sooner than one that starts processes.
  export TEST_TIME_LIMIT=${TEST_TIME_LIMIT:-120}
fi

results=$PWD/out/test-results
rm -rf "$results"
mkdir -p "$results"

# Gitea and Kubernetes come from conda-forge. Without them, the browser or GitHub's description their tests are skipped, and say so.
fetch() {
  make --no-print-directory binaries github-api browser || return
  scripts/gitea.sh
  [ -n "${KUBEBUILDER_ASSETS:-}" ] || scripts/kube.sh >"$results/kube-assets"
  return 0
}

fetching=
if [ "${1:-}" = --fetch ]; then
  shift
  fetch &
  fetching=$!
fi

# give_up REASON: ends before any test has run.
give_up() {
  wait
  echo "$1" >&2
  echo "0 passed, $((1 + lint)) failed, 0 skipped"
  exit 1
}

projects=("$@")
[ $# -gt 0 ] || projects=(tests/*/*.Tests.csproj tests/Domains/*/*.Tests.csproj)

lint=0 linting=
[ $# -gt 0 ] || { scripts/lint.sh >"$results/lint.log" 2>&1 & linting=$!; }
end_of_lint() {
  [ -z "$linting" ] || wait "$linting" || lint=1
  [ -z "$linting" ] || cat "$results/lint.log"
}

for what in "${@:-GitOpsOperator.sln}"; do
  dotnet build "${what%%=*}" -c Release --nologo -v quiet || {
    end_of_lint
    give_up "The build failed."
  }
done
end_of_lint
[ -z "$fetching" ] || wait "$fetching" || give_up "The programs that tests start could not be fetched; the lines above say why."
[ ! -s "$results/kube-assets" ] || KUBEBUILDER_ASSETS=$(tail -n 1 "$results/kube-assets")
export KUBEBUILDER_ASSETS

[ $# -gt 0 ] || [ ${#traits[@]} -gt 0 ] || scripts/compile-ahead.sh

shopt -s nullglob
# Tells tests that judge by all that the others have done.
[ $# -gt 0 ] || [ ${#traits[@]} -gt 0 ] || export TEST_WHOLE=1

# Runs one project and leaves its result file, and beside it the exit code.
# Four tests at once, since many wait. Most start programs that live for a minute: only what runs very often is compiled a second time there
# (a quarter less processor time), and code need not be mapped twice so that it can be written or run but never both (a fifteenth of each
# start). Domains compute: their hot code is compiled again at once and without a profile, which saves a third.
run() {
  local project=${1%%=*} only=() runtime=(DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=7FFF DOTNET_EnableWriteXorExecute=0)
  [ "$project" = "$1" ] || only=(-class "${1#*=}")
  local name
  name=$(basename "$project" .csproj)
  [ "${name#Domains.}" = "$name" ] \
    || runtime+=(DOTNET_TC_CallCountThreshold=400 DOTNET_TC_CallCountingDelayMs=0 "TEST_TIME_LIMIT=${TEST_TIME_LIMIT:-1500}")
  ((${#only[@]} + ${#traits[@]} > 0)) || only=(-trait tier=check -trait tier=test)
  echo "== $name"
  ((limit < all - SECONDS)) || limit=$((all > SECONDS ? all - SECONDS : 1))
  local pauses=
  [ -z "${TEST_PAUSES:-}" ] || { scripts/pauses.sh "$BASHPID" & pauses=$!; }
  env "${runtime[@]}" timeout --kill-after=30 "$limit" dotnet "$(dirname "$project")/bin/Release/net10.0/GitOpsOperator.$name.dll" \
    -noLogo -noColor -noAutoReporters -maxThreads 4 "${only[@]}" "${traits[@]}" -longRunning "$slow" -result-trx "$results/$name.trx" </dev/null
  echo $? >"$results/$name.exit"
  [ -z "$pauses" ] || { kill "$pauses"; wait "$pauses"; } 2>/dev/null
}

# The tests that start whole clusters run by themselves: their clients write for as long as they last, so beside others they cost more. Of
# the other projects two run at a time, the longest first, and what one says is shown when it is done.
alone=() longest=() others=()
for what in "${projects[@]}"; do
  case $what in
    tests/EndToEnd/*) alone+=("$what") ;;
    tests/Operator/* | tests/Domains/Etcd/* | tests/Domains/Prometheus/* | tests/Sync/*) longest+=("$what") ;;
    *) others+=("$what") ;;
  esac
done
beside=("${longest[@]}" "${others[@]}")
((${#beside[@]} > 1)) || { alone+=("${beside[@]}") beside=(); }
for what in "${alone[@]}"; do run "$what"; done
for what in "${beside[@]}"; do
  (($(jobs -rp | wc -l) < 2)) || wait -n
  log=$results/$(basename "${what%%=*}" .csproj).log
  { run "$what" >"$log" 2>&1; flock "$results" cat "$log"; } &
done
wait

passed=0 failed=$lint skipped=0
for what in "${projects[@]}"; do
  name=$(basename "${what%%=*}" .csproj)
  file=$results/$name.trx
  status=$(cat "$results/$name.exit")
  bad=0
  if [ -s "$file" ]; then
    counters=$(grep -o '<Counters [^>]*>' "$file" | head -1)
    value() { grep -o " $1=\"[0-9]*\"" <<<"$counters" | grep -o '[0-9]*' | head -1; }
    total=$(value total)
    ok=$(value passed)
    bad=$(($(value failed) + $(value error) + $(value timeout) + $(value aborted)))
    passed=$((passed + ok)) skipped=$((skipped + total - ok - bad))
    # Of some projects, all tests start processes.
    ((total > 0)) || [ ${#traits[@]} -gt 0 ] || status=no-test
  elif ((status == 0)); then
    status=no-result
  fi
  if [[ $status != 0 && $bad == 0 ]]; then
    bad=1
    case $status in
      124 | 137) echo "$name was not done within its time and was ended; the tests named above as long running were under way." >&2 ;;
      no-*) echo "$name: $status" >&2 ;;
      *) echo "$name ended with exit code $status, and no test of it says why." >&2 ;;
    esac
  fi
  failed=$((failed + bad))
done

# What the tests measured: worlds explored, writes acknowledged, wrong operators caught.
grep -hoE '(states explored: |acknowledged [0-9]|golden: |caught: )[^<&]*' "$results"/*.trx

# Where the time goes. Several tests run at once, so the sum is more than the run took.
echo "The classes that took longest, in seconds:"
grep -hoE '<UnitTestResult [^>]*>' "$results"/*.trx \
  | sed -nE 's/.*testName="GitOpsOperator\.([^"(]*)\.[^"(.]*[("].*duration="([0-9]+):([0-9]+):([0-9.]+)".*/\1 \2 \3 \4/p' \
  | awk '{ took[$1] += $2 * 3600 + $3 * 60 + $4 } END { for (class in took) printf "%6.0f  %s\n", took[class], class }' | sort -rn | sed -n 1,10p

# Which tests failed and with which words, once more at the end, where a cut log still has it.
for file in "$results"/*.trx; do
  tr '\n' ' ' <"$file" | sed 's/<UnitTestResult /\n&/g' | grep -E '^<UnitTestResult [^>]*outcome="Failed"' \
    | sed -E 's/<\/UnitTestResult>.*//; s/tests\/TestTimeLimit.cs//g
      s/.*testName="([^"]*)".*<Message>(.*)<\/Message>(.*)/failed: \1\3: \2/
      s/ *<StackTrace>.*(tests\/[^ :]*):line ([0-9]+).*<\/StackTrace>[^:]*/ (\1:\2)/
      s/&quot;/"/g; s/&lt;/</g; s/&gt;/>/g; s/&#xA;/ /g; s/&amp;/\&/g' \
    | cut -c 1-1500
done

((lint == 0)) || echo "failed: scripts/lint.sh, below the build"

if ((passed + failed == 0)); then
  echo "No test was run." >&2
  failed=1
fi
echo "$passed passed, $failed failed, $skipped skipped"
((failed == 0))
