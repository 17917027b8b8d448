# Source this file to download programs from conda-forge without installing them:
#
#   fetch_conda DESTDIR PACKAGE=VERSION PROGRAM...   extracts the given programs from the package to DESTDIR
#
# Requires micromamba, mamba or conda.
# shellcheck shell=bash

fetch_conda() {
  local target=$1 package=$2 client program; shift 2
  for client in micromamba mamba conda ''; do
    if [ -z "$client" ]; then
      echo "conda-forge: cannot find a conda client. Install micromamba, mamba or conda" >&2
      return 1
    fi
    if command -v "$client" > /dev/null; then break; fi
  done

  mkdir -p "$target"
  local work
  work=$(mktemp -d "$target/.work.XXXXXX")
  if ! "$client" create --yes --quiet --no-deps --override-channels --channel conda-forge --prefix "$work/root" "$package" > "$work/log" 2>&1; then
    echo "conda-forge: cannot fetch $package. Output of $client:" >&2
    cat "$work/log" >&2
    rm -rf "$work"
    return 1
  fi
  for program in "$@"; do mv "$work/root/bin/$program" "$target/"; done
  rm -rf "$work"
}
