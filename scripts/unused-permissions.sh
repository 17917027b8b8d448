#!/usr/bin/env bash
# Fails if deploy/ grants a permission that no end-to-end test needs.
# Usage: unused-permissions.sh FILE...   one file for each job, as tests/TestKit/Runs/OperatorPermissionAudit.cs writes it:
#   sandbox         the job ran tests on the sandbox's API server
#   unused RULE     none of those tests needed the rule
#   real            the job ran tests on a real kube-apiserver
#   used RULE       one of those tests needed the rule
set -euo pipefail

# If several roles grant a permission, the audit log of kube-apiserver names an arbitrary one, so the permission counts for all of them.
awk '
  function without_role(rule) { return substr(rule, index(rule, ": ") + 2) }
  $1 == "sandbox" { sandboxes++ }
  $1 == "real" { real++ }
  $1 == "unused" { unused[substr($0, 8)]++ }
  $1 == "used" { used[without_role($0)] }
  END {
    if (!real || !sandboxes) {
      print "cannot detect unused permissions: pass the files of tests on both kube-apiserver and the API server of the sandbox"
      exit 1
    }
    for (rule in unused) {
      if (unused[rule] == sandboxes && !(without_role(rule) in used)) {
        print "deploy/ grants a permission that no end-to-end test needs: " rule
        found = 1
      }
    }
    exit found
  }
' "$@" </dev/null
