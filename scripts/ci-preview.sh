#!/usr/bin/env bash
# Runs validate and preview for a pull request, and maintains one comment. docs/monitoring/preview-in-ci.md lists the variables.
# Usage: ci-preview.sh github|gitlab   (in the root of the checkout)
# Perl handles the JSON, because Debian and Ubuntu install it with Git. The single quotes contain Perl code and Markdown.
# shellcheck disable=SC2016
set -euo pipefail
shopt -s inherit_errexit

path=${PREVIEW_PATH:-.}
marker="<!-- gitops-operator preview ${path//[^A-Za-z0-9_.\/]/_} -->"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# query_json EXPRESSION [ARGUMENT...]: prints a Perl expression, in which $_ is the JSON from standard input.
query_json() { perl -MJSON::PP -e 'local $/; $_ = decode_json(<STDIN>);' -e "print($1)" -- "${@:2}"; }

call_api() {
  curl --silent --show-error --fail --max-time 60 --header "@$work/authorization" "$@" && return
  echo "cannot maintain the comment. Check that the token can read and write comments" >&2
  return 2
}

validate() {
  local flags code=0
  read -rd '' -a flags <<<"${PREVIEW_VALIDATE_ARGUMENTS:-}" || true
  gitops-operator validate "$path" "${flags[@]}" >"$work/validation" 2>&1 || code=$?
  # A folder that has only plain rule files causes exit code 2 with a complete result. Other failures print no result.
  if [ "$code" = 2 ]; then
    gitops-operator validate "$path" "${flags[@]}" --output json >"$work/validation.json" 2>/dev/null || true
    if [ "$(query_json '$_->{counts}{errors}' <"$work/validation.json" 2>/dev/null)" = 0 ]; then
      echo "validate checked no manifests in $path. Only preview checks plain rule files."
      return 0
    fi
  fi
  cat "$work/validation"
  return "$code"
}

preview() {
  local flags name variable
  read -rd '' -a flags <<<"${PREVIEW_ARGUMENTS:-}" || true
  for name in {prometheus,alertmanager}-{url,token,password}; do
    variable=PREVIEW_${name^^}
    variable=${variable/-/_}
    [ -n "${!variable:-}" ] || continue
    if [[ $name = *-url ]]; then
      flags+=("--$name" "${!variable}")
    else
      printf %s "${!variable}" >"$work/$name"
      flags+=("--$name-file" "$work/$name")
    fi
  done
  gitops-operator preview "$path" --base "$base" --output markdown "${flags[@]}"
}

# Prints the ID of this job's comment, if it exists. Any user can copy the marker, so the author must match too.
find_comment() {
  local author='github-actions[bot]' page id
  if [ "$provider" = gitlab ]; then
    author=$(call_api "$CI_API_V4_URL/user")
    author=$(query_json '$_->{id}' <<<"$author")
  fi
  for ((page = 1; ; page++)); do
    call_api "$comments_url?per_page=100&page=$page" >"$work/page"
    id=$(query_json '(map { $_->{id} } grep {
      ($_->{user}{login} // $_->{author}{id}) eq $ARGV[0] && index($_->{body}, $ARGV[1]) == 0
    } @$_)[0]' "$author" "$marker" <"$work/page")
    if [ -n "$id" ] || [ "$(query_json 'scalar @$_' <"$work/page")" -lt 100 ]; then break; fi
  done
  echo "$id"
}

send_comment() {
  { echo "$marker" && cat "$work/result"; } | perl -MJSON::PP -0777 -ne 'utf8::decode($_); print encode_json({body => $_})' \
    | call_api --request "$1" --header 'Content-Type: application/json' --data-binary @- "$2" >/dev/null
}

provider=${1:-}
case $provider in
  github)
    base=origin/${GITHUB_BASE_REF:?missing base branch. Run this action on the pull_request event}
    comments_url=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/issues/$PREVIEW_NUMBER/comments
    update_method=PATCH update_url=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY/issues/comments
    is_trusted=$PREVIEW_TRUSTED
    ;;
  gitlab)
    # Only a merged results pipeline sets the first variable. Its checkout also contains the newer commits of the target branch.
    base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:?missing base commit. Use a merge request pipeline}}
    comments_url=$CI_API_V4_URL/projects/$CI_MERGE_REQUEST_PROJECT_ID/merge_requests/$CI_MERGE_REQUEST_IID/notes
    update_method=PUT update_url=$comments_url
    is_trusted=true
    [ "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" = "$CI_MERGE_REQUEST_PROJECT_ID" ] || is_trusted=false
    ;;
  *) echo "usage: ci-preview.sh github|gitlab" >&2 && exit 2 ;;
esac

# libgit2 rejects a checkout that another user owns, which is common in a container. The CLI ignores safe.directory.
if [ ! -O . ] || [ ! -O .git ]; then
  cp -RP . "$work/checkout"
  cd "$work/checkout"
fi

validate_code=0 preview_code=0
validate || validate_code=$?
if [ "$is_trusted" != true ]; then
  echo "Skipped the preview and the comment, because pull requests from forks and Dependabot have no credentials."
  exit "$validate_code"
fi

preview >"$work/result" || preview_code=$?
# Error output can contain server addresses, so it appears only in the log.
if [ ! -s "$work/result" ]; then
  printf '**`preview` failed with exit code %s.** See the job log.\n' "$preview_code" >"$work/result"
  preview_code=2
fi
if [ "$validate_code" != 0 ]; then
  printf '\n**`validate` failed with exit code %s.** See the job log.\n' "$validate_code" >>"$work/result"
fi
tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}" <"$work/result"

if [ -z "${PREVIEW_TOKEN:-}" ]; then
  echo "Skipped the comment, because PREVIEW_TOKEN is not set."
else
  printf 'Authorization: Bearer %s\n' "$PREVIEW_TOKEN" >"$work/authorization"
  id=$(find_comment)
  if [ -n "$id" ]; then
    send_comment "$update_method" "$update_url/$id"
  # A routing change has exit code 0, but a longer first line.
  elif ((validate_code || preview_code)) || ! grep -qxF '**No rule has changed.**' "$work/result"; then
    send_comment POST "$comments_url"
  fi
fi
exit $((preview_code > 1 ? preview_code : validate_code))
