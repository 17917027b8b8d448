#!/usr/bin/env bash
# Prints the jobs of one shard of the test queue, longest first. A job is a class (AREA.CLASS) or a part of it (AREA.CLASS-PARTofCOUNT).
# Usage: test-schedule.sh DURATIONS CLASSES NUMBER/COUNT [SAMPLE]
#   DURATIONS  a file with one "AREA.CLASS SECONDS" line for each class of an earlier run
#   CLASSES    a file with one AREA.CLASS line for each class to run
#   SAMPLE     a seed that selects one third of each end-to-end class. Three consecutive seeds select all parts.
set -euo pipefail
# Every machine of a sharded run must sort the jobs in the same way.
export LC_ALL=C

# A class without a recorded duration may be slow, so it counts as a job of the maximum length and starts first.
# The length of the name varies the third, because small classes have tests only in their first parts.
# The crash walk runs in every sample.
split_classes() {
  awk -v max_job_seconds=900 -v sample="$3" '
    FILENAME == ARGV[1] { recorded[$1] = $2; next }
    { seconds = $1 in recorded ? recorded[$1] : max_job_seconds }
    sample != "" && /^EndToEnd\./ && $1 != "EndToEnd.SampledCrashTests" {
      print int(seconds / 3), $1 "-" ((sample + length($1)) % 3 + 1) "of3"
      next
    }
    {
      parts = seconds > max_job_seconds ? int((seconds - 1) / max_job_seconds) + 1 : 1
      for (part = 1; part <= parts; part++) print int(seconds / parts), $1 (parts > 1 ? "-" part "of" parts : "")
    }' "$1" "$2"
}

# Assigns each job to the shard with the least work so far.
select_shard() {
  awk -v selected="${1%/*}" -v count="${1#*/}" '
    {
      shortest = 1
      for (shard = 2; shard <= count; shard++) if (seconds[shard] < seconds[shortest]) shortest = shard
      seconds[shortest] += $1
      if (shortest == selected) print $2
    }'
}

split_classes "$1" "$2" "${4:-}" | sort -k 1,1nr -k 2,2 | select_shard "$3"
