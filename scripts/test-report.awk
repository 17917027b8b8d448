# Summarizes the logs that test-runner.sh writes, and exits with 1 if a test failed.
#   mode=result    one line for each log
#   mode=summary   the failures, the reasons for skips, and the totals
#   mode=durations the seconds of each selection, in the format of tests/durations.txt
# In a summary, each selection in the environment variable UNMATCHED counts as a failure.
# A log holds the console output of xunit, or of a linter, and ends with "Exit code: N".

BEGIN { MAX_DETAIL_LINES = 40; RECENT_LINES = 15 }

FNR == 1 { in_failure = in_skip = has_totals = passed = failed = skipped = seconds = cpu_seconds = 0 }

{ recent[FNR % RECENT_LINES] = $0 }

in_skip { in_skip = 0; sub(/^ +/, ""); skips[$0]++; next }

in_failure && /^(      |$)/ {
  if (++detail_lines <= MAX_DETAIL_LINES) detail(substr($0, 5, 400))
  if (match($0, /TEST_SEED=[0-9]+/) && seed == "") seed = substr($0, RSTART, RLENGTH) " "
  next
}

in_failure { end_failure() }

/ \[SKIP\]$/ { in_skip = 1 }

/^skipped: / { skips[substr($0, 10)]++; skipped++ }

/ \[FAIL\]$/ || /^    \[(FATAL ERROR|.*Cleanup Failure)/ {
  in_failure = 1; detail_lines = 0; seed = ""
  test = substr($0, 5); sub(/ \[FAIL\]$/, "", test)
  detail("\nFAILED " test)
}

/^   GitOpsOperator\.[A-Za-z.]+ +Total: / {
  has_totals = 1
  skipped = count("Skipped")
  passed = count("Total") - count("Failed") - skipped - count("Not Run")
  failed = count("Failed") + count("Errors")
  seconds = count("Time")
}

/^CPU seconds: / { cpu_seconds = $3 + $4 }

/^Exit code: [0-9]+$/ {
  name = FILENAME; sub(/.*\//, "", name); sub(/\.log$/, "", name)
  if (!failed && ($3 != 0 || (!has_totals && name != "lint"))) explain_exit($3)
  if (mode == "result" && has_totals) printf "%-22s %d passed, %d failed, %d skipped (%d s, %d s of CPU)\n", name, passed, failed, skipped, seconds, cpu_seconds
  if (mode == "result" && !has_totals) printf "%-22s %s\n", name, failed ? "failed" : "passed"
  sub(/-[0-9]+of[0-9]+$/, "", name); durations[name] += seconds
  all_passed += passed; all_failed += failed; all_skipped += skipped
}

END {
  if (mode == "durations") for (name in durations) print name, durations[name]
  if (mode == "summary") {
    unmatched_count = split(ENVIRON["UNMATCHED"], unmatched, " ")
    for (i = 1; i <= unmatched_count; i++) {
      print "\nFAILED No test matches \"" unmatched[i] "\" in the tiers " tiers ". Correct the name, or select another tier with --tier."
      all_failed++
    }
    if (all_passed + all_failed + all_skipped == 0) { print "No test matches the selection."; all_failed = 1 }
    if (all_failed) print ""
    for (reason in skips) printf "%d skipped: %s\n", skips[reason], reason
    printf "%d passed, %d failed, %d skipped\n", all_passed, all_failed, all_skipped
  }
  exit all_failed > 0
}

function detail(text) { if (mode == "summary") print text }

function count(label) { return match($0, label ": [0-9]+") ? substr($0, RSTART + length(label) + 2, RLENGTH - length(label) - 2) + 0 : 0 }

function end_failure(    method, parts, n) {
  in_failure = 0
  if (detail_lines > MAX_DETAIL_LINES) detail("  (" detail_lines - MAX_DETAIL_LINES " more lines)")
  detail("  Log:    " FILENAME)
  method = test; sub(/\(.*/, "", method); sub(/^GitOpsOperator\.(Domains\.)?/, "", method)
  n = split(method, parts, ".")
  detail("  Repeat: " (test ~ /^\[/ || tiers == "cluster" ? repeat_log() : settings() seed "scripts/test.sh --tier " tiers " " parts[1] "/" parts[n - 1] "." parts[n]))
}

# A linter failed, or a test program crashed, reached its time limit or exited without printing its totals.
function explain_exit(code,    line) {
  failed = 1
  detail("\nFAILED " (code == 124 ? "by exceeding the time limit (TEST_PROJECT_LIMIT)" : "with exit code " code) ". The log ends with:")
  for (line = FNR - RECENT_LINES + 1; line < FNR; line++) if (line > 0 && recent[line % RECENT_LINES] != "") detail("  " substr(recent[line % RECENT_LINES], 1, 400))
  detail("  Log:    " FILENAME)
  detail("  Repeat: " repeat_log())
}

# A log is named after its selection: AREA, AREA.CLASS[.METHOD] or AREA.CLASS-PARTofCOUNT.
function repeat_log(    name) {
  name = FILENAME; sub(/.*\//, "", name); sub(/\.log$/, "", name)
  if (name == "lint") return "make lint"
  if (tiers == "cluster") return "make test-cluster PROFILE=" name
  sub(/-[0-9]+of[0-9]+$/, "", name); sub(/\./, "/", name)
  return settings() setting("TEST_SEED") "scripts/test.sh --tier " tiers " " name
}

function settings() { return setting("TEST_KUBERNETES") setting("TEST_PAUSES") setting("TEST_SAMPLE") }

function setting(variable) { return ENVIRON[variable] == "" ? "" : variable "=" ENVIRON[variable] " " }
