#!/usr/bin/env bash
# scripts/protobuf-fields.sh API APIMACHINERY: generates the protobuf message table for the sandbox's API server from checkouts of
# github.com/kubernetes/api and github.com/kubernetes/apimachinery. The server needs it because kubectl sends built-in kinds as protobuf.
# Each line describes one message, with NAME:NUMBER:TYPE for each field. [TYPE] is a list, and {TYPE} is a map with string keys.
# A ? marks a scalar that is a pointer in Go. For all other scalars, zero means that the field is absent.
#   scripts/protobuf-fields.sh ../api ../apimachinery > sandbox/Api/Protobuf/fields.txt
set -euo pipefail
api=${1:?missing path to a checkout of kubernetes/api} machinery=${2:?missing path to a checkout of kubernetes/apimachinery}

# The types that `kubectl drain` sends, and the types that the manual and the operator's messages create with `kubectl create`.
roots="core.Namespace core.ConfigMap core.Secret core.ServiceAccount rbac.Role rbac.RoleBinding rbac.ClusterRoleBinding
  authentication.TokenRequest policy.Eviction runtime.Unknown"

files=()
for group in core policy rbac authentication; do
  files+=("$api/$group/v1/types.go" "$api/$group/v1/generated.proto")
done
files+=("$machinery"/pkg/apis/meta/v1/{types.go,generated.proto})
files+=("$machinery/pkg/runtime/generated.proto")

awk -v roots="$roots" '
  function short(package,   parts, count) {
    count = split(package, parts, ".")
    return parts[count] == "v1" ? parts[count - 1] : parts[count]
  }
  function typed(name,   at) {
    if (name ~ /^(string|bytes|bool|int32|int64|uint32|uint64|double)$/) return name
    if (name !~ /\./) return home "." name
    sub(/^\./, "", name)
    at = match(name, /\.[^.]*$/)
    return short(substr(name, 1, at - 1)) substr(name, at)
  }
  FNR == 1 { message = ""; home = FILENAME; sub(/\/v1\/types\.go$/, "", home); sub(/.*\//, "", home) }
  FILENAME ~ /types\.go$/ {
    if (match($0, /^type [A-Za-z0-9]+ struct/)) { split($0, words, " "); message = home "." words[2] }
    if (message != "" && match($0, /protobuf:"[a-z0-9]+,[0-9]+/)) {
      number = substr($0, RSTART, RLENGTH); sub(/.*,/, "", number)
      if ($2 ~ /^\*/) pointer[message, number] = 1
    }
    next
  }
  /^package / { home = short(substr($2, 1, length($2) - 1)); next }
  /^message / { message = home "." $2; next }
  /^}/ { message = ""; next }
  message != "" && /^  (optional|repeated|map<)/ {
    number = $NF; sub(/;.*/, "", number); name = $(NF - 2)
    if ($1 == "repeated") type = "[" typed($2) "]"
    else if ($1 ~ /^map</) { type = $2; sub(/>$/, "", type); type = "{" typed(type) "}" }
    else { type = typed($2); if (type !~ /\./ && (message, number) in pointer) type = type "?" }
    fields[message] = fields[message] " " name ":" number ":" type
  }
  END {
    count = split(roots, open, /[ \n]+/)
    for (i = 1; i <= count; i++) {
      if (open[i] in seen) continue
      seen[open[i]] = 1
      print open[i] fields[open[i]]
      parts = split(fields[open[i]], each, " ")
      for (p = 1; p <= parts; p++) {
        type = each[p]; sub(/^[^:]*:[^:]*:/, "", type); gsub(/[][{}?]/, "", type)
        if (type ~ /\./) open[++count] = type
      }
    }
  }' "${files[@]}" | LC_ALL=C sort
