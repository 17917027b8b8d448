#!/usr/bin/env bash
# Runs slow test classes from one queue, longest first, and resumes an interrupted run. See docs/development/testing.md.
# Usage: test-queue.sh long|nightly|storm
#   AREA=NAME             only this area
#   SHARD=NUMBER/COUNT    only one of COUNT shards of similar duration
#   WORKERS=NUMBER        the number of jobs that run at the same time
#   TEST_SEED=NUMBER      the seed of the sample and of all random tests (default: a new seed after each passing run)
#   RESUME=none           start again after an interruption
set -uo pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=scripts/test-runner.sh
. scripts/test-runner.sh

suite=${1:-} shard=${SHARD:-1/1}
results=out/test-results/$suite
tiers=${suite/nightly/long,nightly}
# More failed jobs indicate a defect, and repeating them one at a time could take hours.
max_retried_jobs=5
# Each selection of areas has its own sequence of seeds, so that a run of one area does not use up another area's sample.
next_seed_file=$results/next-seed${AREA:+-$AREA}

# Most long tests wait for servers, but two of them keep a core busy, and more cause timeouts. Each job needs up to 2 GiB of memory.
count_workers() {
  [ "$suite" != storm ] || { echo 2; return; }
  local gibibytes container_limit workers=$((2 * $(nproc)))
  gibibytes=$(awk '$1 == "MemTotal:" { print int($2 / 2 ^ 20) }' /proc/meminfo)
  container_limit=$(grep -sx '[0-9]*' /sys/fs/cgroup/memory.max) && gibibytes=$((container_limit >> 30))
  echo $((gibibytes >= 2 * workers ? workers : gibibytes / 2 + 1))
}

validate_options() {
  [[ $suite =~ ^(long|nightly|storm)$ ]] || abort "Usage: test-queue.sh long|nightly|storm"
  [[ ${RESUME:-none} == none ]] || abort "Invalid RESUME \"$RESUME\": use none, or omit the option."
  [[ $shard =~ ^[1-9][0-9]*/[1-9][0-9]*$ && ${shard%/*} -le ${shard#*/} ]] || abort "Invalid SHARD \"$shard\": use NUMBER/COUNT, such as 3/8."
  [[ $suite != long || $shard == 1/1 ]] || abort "Cannot shard a sample of the long tier. Run: make test-nightly SHARD=$shard"
  [[ ${WORKERS:-1} =~ ^[1-9][0-9]*$ ]] || abort "Invalid WORKERS \"$WORKERS\": use a positive number."
  [[ ${TEST_SEED:-1} =~ ^[0-9]{1,9}$ ]] || abort "Invalid TEST_SEED \"$TEST_SEED\": use a number of up to nine digits."
  [[ -z ${AREA:-} || -n $(find_project "$AREA") ]] || abort "Unknown AREA \"$AREA\". The areas are: $(list_areas | xargs)."
  git rev-parse --git-dir >/dev/null || abort "Cannot identify the code under test: run this command in a Git clone."
}

# Hashes the working tree, the committed files (one test builds a clone), the downloaded programs and the test settings.
compute_fingerprint() {
  {
    git ls-files -z --cached --others --exclude-standard | sort -zu | xargs -0 sha256sum 2>&1
    git rev-parse 'HEAD^{tree}'
    grep -s "" "${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}"/*/{,*/}.*.sha256
    env | grep -E '^(TEST_(KUBERNETES|SEED|PAUSES|DAY|STORM_MINUTES)|KUBERNETES|KUBEBUILDER_ASSETS|GITOPS_[A-Z_]*)=' | sort
  } | sha256sum | cut -c 1-16
}

# The file "unfinished" identifies the code and settings of an interrupted run. Only such a run keeps its results.
start_or_resume() {
  local fingerprint
  fingerprint=$(compute_fingerprint)
  if [[ -n ${RESUME:-} ]] || ! grep -qsx "$fingerprint" "$results/unfinished"; then
    rm -rf "$results/jobs"
    mkdir -p "$results/jobs/retried"
    [ -s "$next_seed_file" ] || echo $((RANDOM * 512 + RANDOM)) >"$next_seed_file"
    echo "${TEST_SEED:-$(<"$next_seed_file")}" >"$results/seed"
    echo "$fingerprint" >"$results/unfinished"
  fi
  TEST_SEED=$(<"$results/seed") TEST_SAMPLE=
  [ "$suite" != long ] || TEST_SAMPLE=$TEST_SEED
  export TEST_SEED TEST_SAMPLE
  echo "${TEST_SAMPLE:+This run is a sample with a third of the end-to-end tests. }To repeat this run, set TEST_SEED=$TEST_SEED."
}

# Only a passing run advances the seed, because the next sample would omit a failed test. The step is a prime, which rotates the thirds
# and the crash walks. It is large because a random test uses thousands of consecutive seeds.
advance_seed() { echo $(((10#$TEST_SEED + 10007) % 999999999)) >"$next_seed_file"; }

# Prints AREA.CLASS for each class that has a test in the tiers.
list_classes() {
  local area tier filter=()
  for tier in ${tiers//,/ }; do filter+=(-trait "tier=$tier"); done
  for area in ${AREA:-$(list_areas)}; do
    dotnet "$(find_test_program "$area")" -noLogo -noColor -list classes "${filter[@]}" | sed -n "s/^GitOpsOperator\..*\./$area./p" || return
  done | sort -u
}

# run_job FOLDER AREA.CLASS[-PARTofCOUNT]
run_job() {
  local area class part
  IFS=.- read -r area class part <<<"$2"
  TEST_SHARD=${part/of//} TEST_PERMISSIONS_FILE=$PWD/$1/$2.permissions run_tests "$1/$2.log" "$tiers" "$area" -class "*.$class"
}

has_finished() { grep -qs '^Exit code: ' "$results/jobs/$1.log"; }

run_queue() {
  local job pending=() workers=${WORKERS:-$(count_workers)}
  for job in "${queue[@]}"; do has_finished "$job" || pending+=("$job"); done
  echo "Running ${#pending[@]} of ${#queue[@]} jobs, $workers at a time"
  export -f run_job run_tests find_project find_test_program report
  export tiers
  # shellcheck disable=SC2016 # The inner shell expands its arguments.
  printf '%s\n' "${pending[@]}" | xargs -r -P "$workers" -n 1 bash -c 'run_job "$@"' _ "$results/jobs"
  for job in "${pending[@]}"; do
    has_finished "$job" || abort "The job $job was interrupted. To resume, run the same command again."
  done
}

# Repeats each failed job alone with the same seed. The totals count only first attempts, so a flaky job fails the run.
report_flaky_jobs() {
  local job failed=()
  for job in "${queue[@]}"; do report result "$results/jobs/$job.log" >/dev/null || failed+=("$job"); done
  ((${#failed[@]} <= max_retried_jobs)) || return 0
  for job in "${failed[@]}"; do
    echo "Repeating $job alone"
    if run_job "$results/jobs/retried" "$job" >/dev/null; then
      echo "FLAKY $job passed only on its second attempt. Logs: $results/jobs/$job.log $results/jobs/retried/$job.log"
    else
      echo "$job failed again"
    fi
  done
}

validate_options
check_prerequisites
mkdir -p "$results"
prepare "$results" "$tiers"
start_or_resume
recorded_durations=tests/durations.txt
[ "$suite" != storm ] || recorded_durations=/dev/null
list_classes >"$results/classes" || abort "Cannot list the test classes."
scripts/test-schedule.sh "$recorded_durations" "$results/classes" "$shard" "$TEST_SAMPLE" >"$results/queue" \
  || abort "Cannot schedule the test classes."
mapfile -t queue <"$results/queue"
((${#queue[@]} > 0)) || abort "No test of the tiers $tiers matches AREA=${AREA:-} SHARD=$shard."
logs=()
for job in "${queue[@]}"; do logs+=("$results/jobs/$job.log"); done

run_queue
report durations "${logs[@]}" | sort -k 2,2nr -k 1,1 >"$results/durations.txt"
summary=$(report summary "${logs[@]}")
exit_code=$?
# The failures come before the slow retries, and the totals are the last line.
head -n -1 <<<"$summary"
report_flaky_jobs
((exit_code != 0)) || advance_seed
rm "$results/unfinished"
echo "The run took $((SECONDS / 60)) minutes. $results/durations.txt lists the seconds of each class."
tail -n 1 <<<"$summary"
exit $exit_code
