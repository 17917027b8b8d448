#!/bin/sh
# Copies the image's files that come from Ubuntu packages: git, ssh, ssh-keygen and the time zones, with the libraries that the base lacks.
# The Dockerfile runs it on Ubuntu; scripts/image-root.sh runs it on the machine of a test.
#   image-programs.sh ROOT
#
# image-base.txt lists the packages of the base, runtime-deps:10.0-noble-chiseled. libssl3 is what Debian 12 calls libssl3t64.
set -eu
root=$1
packages=$(cat "$(dirname "$0")/image-base.txt")

# Named by their file alone: packages and the loader do not agree on whether a library is in /lib or in /usr/lib.
in_base=$(for package in $packages; do dpkg -L "$package" 2>/dev/null || true; done | sed -n 's#.*/\([^/]*\.so[^/]*\)$#\1#p')

copy() { # FILE NAME: below the folder that the file is really in
  folder=$root$(dirname "$(readlink -f "$1")")
  mkdir -p "$folder"
  cp "$(readlink -f "$1")" "$folder/$2"
}

git=$(git --exec-path)
programs="/usr/bin/git $git/git-remote-https /usr/bin/ssh /usr/bin/ssh-keygen"
for program in $programs; do
  copy "$program" "$(basename "$program")"
done

# git starts it for http:// and the other for https://. They are one program.
ln -s git-remote-https "$root$(readlink -f "$git")/git-remote-http"

# shellcheck disable=SC2086 # a list
ldd $programs | awk '$3 ~ "^/" { print $3 }' | sort -u | while read -r library; do
  printf '%s\n' "$in_base" | grep -qxF "$(basename "$library")" || copy "$library" "$(basename "$library")"
done

# Not the copies that count leap seconds.
mkdir -p "$root/usr/share"
cp -R /usr/share/zoneinfo "$root/usr/share/"
rm -rf "$root/usr/share/zoneinfo/posix" "$root/usr/share/zoneinfo/right"
