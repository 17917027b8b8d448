#!/usr/bin/env bash
# Runs the long tier or the storm tier shard by shard, and resumes an earlier run. See docs/testing.md.
# Usage: test-shards.sh long|storm [--list]
#   AREA=NAME      only this area
#   SHARD=NUMBER   only this shard of AREA
#   RESUME=same    skip the shards that passed on the same code and settings (default)
#   RESUME=any     also skip the shards that passed on different code
#   RESUME=none    skip no shard
set -uo pipefail
cd "$(dirname "$0")/.." || exit
# shellcheck source=scripts/test-runner.sh
. scripts/test-runner.sh

tiers=${1:-} resume=${RESUME:-same}
[[ $tiers == long || $tiers == storm ]] || abort "Usage: test-shards.sh long|storm [--list]"
[[ $resume =~ ^(same|any|none)$ ]] || abort "Invalid RESUME \"$resume\": use same, any or none."
[[ -z ${SHARD:-} || -n ${AREA:-} ]] || abort "SHARD requires AREA, for example AREA=EndToEnd SHARD=3."

# Raise a count when the area's long shards take more than 10 minutes. tests/TestKit/Tiers/TestShard.cs distributes the tests.
count_shards() {
  case $tiers/$1 in
    long/EndToEnd) echo 20 ;;
    long/Etcd) echo 6 ;;
    long/Prometheus) echo 8 ;;
    long/Operator) echo 2 ;;
    storm/Etcd) echo 8 ;;
    *) echo 1 ;;
  esac
}

# Prints "AREA NUMBER COUNT" for each selected shard.
list_shards() {
  local area count number
  for area in $(list_areas); do
    count=$(count_shards "$area")
    for number in $(seq "$count"); do
      [[ ${AREA:-$area} != "$area" || ${SHARD:-$number} != "$number" ]] || echo "$area $number $count"
    done
  done
}

# Hashes the working tree, the committed files (one test builds a clone) and the environment variables that affect the tests.
fingerprint() {
  {
    git ls-files -z --cached --others --exclude-standard | sort -zu | xargs -0 sha256sum 2>&1
    git rev-parse 'HEAD^{tree}'
    env | grep -E '^(TEST_(KUBERNETES|SEED|PAUSES|DAY|STORM_MINUTES)|KUBERNETES|KUBEBUILDER_ASSETS|GITOPS_ETCD_RELEASES)=' | sort
  } | sha256sum | cut -c 1-16
}

mapfile -t shards < <(list_shards)
((${#shards[@]} > 0)) || abort "No shard matches AREA=${AREA:-} SHARD=${SHARD:-}. To list the shards, run: scripts/test-shards.sh $tiers --list"
if [ "${2:-}" = --list ]; then
  printf '%s\n' "${shards[@]}"
  exit 0
fi

git rev-parse --git-dir >/dev/null || abort "Cannot identify the code under test: run this command in a Git clone."
code=$(fingerprint)
results=out/test-results/$tiers
progress=$results/progress # "SHARD FINGERPRINT" for each shard whose latest run passed
mkdir -p "$results"
touch "$progress"
[ "$tiers" != long ] || export TEST_PROJECT_LIMIT=${TEST_PROJECT_LIMIT:-1200}

logs=() permissions=() prepared='' outdated=0
for shard in "${shards[@]}"; do
  read -r area number count <<<"$shard"
  name=$area-${number}of$count
  logs+=("$results/$name.log")
  [ "$area" != EndToEnd ] || permissions+=("$results/$name.permissions")
  passed_on=$(sed -n "s/^$name //p" "$progress")
  [[ -f $results/$name.log && $resume != none ]] || passed_on=
  # A missing tool or data set may have been installed since.
  ! grep -qs ' \[SKIP\]$' "$results/$name.log" || passed_on=

  if [ "$passed_on" = "$code" ]; then
    echo "$(report result "$results/$name.log"), in an earlier run on the same code"
    continue
  elif [[ -n $passed_on && $resume == any ]]; then
    echo "$(report result "$results/$name.log"), in an earlier run on DIFFERENT code"
    outdated=$((outdated + 1))
    continue
  fi

  [ -n "$prepared" ] || prepare "$results" "$tiers"
  prepared=1
  [ -z "$passed_on" ] || echo "$name passed on different code or settings, so it runs again (RESUME=any would skip it)"
  sed -i "/^$name /d" "$progress"
  rm -f "$results/$name.permissions"
  if TEST_SHARD=$number/$count TEST_PERMISSIONS_FILE=$PWD/$results/$name.permissions run_tests "$results/$name.log" "$tiers" "$area"; then
    echo "$name $code" >>"$progress"
  fi
done

# Only the complete set of end-to-end tests shows that a permission is unused.
if [[ $tiers == long && -z ${SHARD:-} && $(grep -c "^EndToEnd-.*of${#permissions[@]} " "$progress") == "${#permissions[@]}" ]] \
  && ((${#permissions[@]} > 0)); then
  { scripts/unused-permissions.sh "${permissions[@]}"; echo "Exit code: $?"; } >"$results/permissions.log" 2>&1
  logs+=("$results/permissions.log")
  report result "$results/permissions.log"
fi

((outdated == 0)) || echo "Warning: the totals include $outdated shard(s) that passed on different code. Omit RESUME=any to run them again."
report summary "${logs[@]}" || exit

# A complete run leaves no work to resume, so the next run starts again with new random seeds.
[ -n "${AREA:-}" ] || rm "$progress"
