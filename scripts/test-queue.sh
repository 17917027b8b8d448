#!/usr/bin/env bash
# Runs the test classes of the long tier or the storm tier from one queue, longest first, and resumes an earlier run.
# See docs/development/testing.md.
# Usage: test-queue.sh long|storm
#   AREA=NAME             only this area
#   SHARD=NUMBER/COUNT    only one of COUNT shards of similar duration
#   WORKERS=NUMBER        the number of jobs that run at the same time
#   TEST_SAMPLE=SEED|all  the sample of the combination matrices (default: a new seed)
#   RESUME=same           skip the jobs that passed on the same code and settings (default)
#   RESUME=any            also skip the jobs that passed on different code
#   RESUME=none           skip no job
set -uo pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=scripts/test-runner.sh
. scripts/test-runner.sh

tiers=${1:-} resume=${RESUME:-same} shard=${SHARD:-1/1}
results=out/test-results/$tiers
recorded_durations=tests/durations.txt

# Most long tests wait for servers, so a core can run several. Each job needs up to 2 GiB of memory.
count_workers() {
  [ "$tiers" = long ] || { echo 2; return; }
  local gibibytes container_limit workers=$((3 * $(nproc)))
  gibibytes=$(awk '$1 == "MemTotal:" { print int($2 / 2 ^ 20) }' /proc/meminfo)
  container_limit=$(grep -sx '[0-9]*' /sys/fs/cgroup/memory.max) && gibibytes=$((container_limit >> 30))
  echo $((gibibytes >= 2 * workers ? workers : gibibytes / 2 + 1))
}

validate_options() {
  [[ $tiers == long || $tiers == storm ]] || abort "Usage: test-queue.sh long|storm"
  [[ $resume =~ ^(same|any|none)$ ]] || abort "Invalid RESUME \"$resume\": use same, any or none."
  [[ $shard =~ ^[1-9][0-9]*/[1-9][0-9]*$ && ${shard%/*} -le ${shard#*/} ]] || abort "Invalid SHARD \"$shard\": use NUMBER/COUNT, such as 3/8."
  [[ ${WORKERS:-1} =~ ^[1-9][0-9]*$ ]] || abort "Invalid WORKERS \"$WORKERS\": use a positive number."
  [[ ${TEST_SAMPLE:-all} =~ ^(all|[0-9]{1,9})$ ]] || abort "Invalid TEST_SAMPLE \"$TEST_SAMPLE\": use all, or a seed of up to nine digits."
  [[ -z ${AREA:-} || -n $(find_project "$AREA") ]] || abort "Unknown AREA \"$AREA\". The areas are: $(list_areas | xargs)."
  git rev-parse --git-dir >/dev/null || abort "Cannot identify the code under test: run this command in a Git clone."
}

# A resumed run keeps its seed, because the parts of a class must agree on the sample. So must the shards, which use the commit as the seed.
choose_sample() {
  [[ -s $results/seed && $resume != none ]] || echo "$RANDOM" >"$results/seed"
  [ "$shard" = 1/1 ] || echo "$((16#$(git rev-parse HEAD | cut -c 1-4)))" >"$results/seed"
  export TEST_SAMPLE=${TEST_SAMPLE:-$(<"$results/seed")}
  [ "$TEST_SAMPLE" = all ] || echo "Sampling the combination matrices with TEST_SAMPLE=$TEST_SAMPLE. TEST_SAMPLE=all runs every combination."
}

# Hashes the working tree, the committed files (one test builds a clone), the downloaded programs and the test settings.
compute_fingerprint() {
  {
    git ls-files -z --cached --others --exclude-standard | sort -zu | xargs -0 sha256sum 2>&1
    git rev-parse 'HEAD^{tree}'
    grep -s "" "${GITOPS_SANDBOX_BINARIES:-${PROJECT_CACHE:-.cache}/binaries}"/*/{,*/}.*.sha256
    env | grep -E '^(TEST_(KUBERNETES|SEED|SAMPLE|PAUSES|DAY|STORM_MINUTES)|KUBERNETES|KUBEBUILDER_ASSETS|GITOPS_[A-Z_]*)=' | sort
  } | sha256sum | cut -c 1-16
}

# Prints AREA.CLASS for each class that has a test in the tier.
list_classes() {
  local area
  for area in ${AREA:-$(list_areas)}; do
    dotnet "$(find_test_program "$area")" -noLogo -noColor -list classes -trait "tier=$tiers" | sed -n "s/^GitOpsOperator\..*\./$area./p" || return
  done | sort -u
}

# Succeeds if an earlier result of the job still counts, and prints that result.
reuse_result() {
  local job=$results/$1
  [[ $resume != none && -f $job.passed && -f $job.log ]] || return
  # A missing tool or data set may have been installed since.
  ! grep -q ' \[SKIP\]$' "$job.log" || return
  if [ "$(<"$job.passed")" = "$fingerprint" ]; then
    echo "$(report result "$job.log"), in an earlier run on the same code"
  else
    [ "$resume" = any ] || return
    echo "$(report result "$job.log"), in an earlier run on DIFFERENT code"
    outdated_count=$((outdated_count + 1))
  fi
}

# run_job AREA.CLASS[-PARTofCOUNT]
run_job() {
  local area class part
  IFS=.- read -r area class part <<<"$1"
  TEST_SHARD=${part/of//} TEST_PERMISSIONS_FILE=$PWD/$results/$1.permissions run_tests "$results/$1.log" "$tiers" "$area" -class "*.$class" \
    && echo "$fingerprint" >"$results/$1.passed"
}

run_queue() {
  local job pending=() workers=${WORKERS:-$(count_workers)}
  for job in "${queue[@]}"; do
    logs+=("$results/$job.log")
    reuse_result "$job" && continue
    rm -f "$results/$job".{log,passed,permissions}
    pending+=("$job")
  done
  echo "Running ${#pending[@]} of ${#queue[@]} jobs, $workers at a time"
  export -f run_job run_tests find_project find_test_program report
  export results tiers fingerprint
  # shellcheck disable=SC2016 # The inner shell expands $1.
  printf '%s\n' "${pending[@]}" | xargs -r -P "$workers" -n 1 bash -c 'run_job "$1"' _
  for job in "${pending[@]}"; do
    grep -qs '^Exit code: ' "$results/$job.log" || abort "The job $job was interrupted. To resume, run the same command again."
  done
}

# Only the complete set of end-to-end tests shows that a permission is unused.
check_permissions() {
  local job files=()
  [[ $tiers == long && $shard == 1/1 && ${AREA:-EndToEnd} == EndToEnd ]] || return 0
  for job in "${queue[@]}"; do
    [[ $job == EndToEnd.* ]] || continue
    [ -f "$results/$job.passed" ] || return 0
    # A part of a class can be empty.
    [ ! -f "$results/$job.permissions" ] || files+=("$results/$job.permissions")
  done
  { scripts/unused-permissions.sh "${files[@]}"; echo "Exit code: $?"; } >"$results/permissions.log" 2>&1
  logs+=("$results/permissions.log")
  report result "$results/permissions.log"
}

validate_options
check_prerequisites
mkdir -p "$results"
if [ "$tiers" = long ]; then
  choose_sample
else
  recorded_durations=/dev/null
fi
prepare "$results" "$tiers"
fingerprint=$(compute_fingerprint)
list_classes >"$results/classes" || abort "Cannot list the test classes."
scripts/test-schedule.sh "$recorded_durations" "$results/classes" "$shard" >"$results/queue" || abort "Cannot schedule the test classes."
mapfile -t queue <"$results/queue"
((${#queue[@]} > 0)) || abort "No test of the $tiers tier matches AREA=${AREA:-} SHARD=$shard."

logs=() outdated_count=0
run_queue
report durations "${logs[@]}" | sort -k 2,2nr -k 1,1 >"$results/durations.txt"
check_permissions
echo "The run took $((SECONDS / 60)) minutes. $results/durations.txt lists the seconds of each class."
((outdated_count == 0)) || echo "Warning: the totals include $outdated_count job(s) that passed on different code. Omit RESUME=any to run them again."
report summary "${logs[@]}" || exit

# A complete run leaves no work to resume, so the next run starts again with new random seeds.
[[ -n ${AREA:-} || $shard != 1/1 ]] || rm -f "$results"/*.passed "$results/seed"
