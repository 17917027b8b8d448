#!/bin/sh
# Copies git, ssh, ssh-keygen and the time zone database from installed packages, together with the libraries that the base image lacks.
# It also copies each package's record and license, so that SBOM generators and vulnerability scanners can identify the files.
# The Dockerfile runs this script on Ubuntu. scripts/image-root.sh runs it on the test host.
#   image-programs.sh ROOT
#
# image-base.txt lists the packages in the base image, runtime-deps:11.0-resolute-chiseled. libssl3 is Debian 12's name for libssl3t64.
set -eu
root=$1
packages=$(cat "$(dirname "$0")/image-base.txt")

# Compare libraries by file name, because dpkg and the loader can disagree on whether a library is in /lib or /usr/lib.
in_base=$(for package in $packages; do dpkg -L "$package" 2>/dev/null || true; done | sed -n 's#.*/\([^/]*\.so[^/]*\)$#\1#p')

record() { # PATH: copies the records and licenses of the packages that own PATH
  owners=$(dpkg -S "$1" 2>/dev/null || dpkg -S "${1#/usr}")
  for owner in $(printf '%s\n' "$owners" | sed -e '/diversion /d' -e 's/: .*//' -e 's/,//g'); do
    name=${owner%:*}
    mkdir -p "$root/var/lib/dpkg/status.d" "$root/usr/share/doc/$name"
    dpkg -s "$owner" >"$root/var/lib/dpkg/status.d/$name"
    cp "/usr/share/doc/$name/copyright" "$root/usr/share/doc/$name/"
  done
}

copy() { # FILE NAME: copies FILE as NAME, resolving symbolic links to find the target folder
  folder=$root$(dirname "$(readlink -f "$1")")
  mkdir -p "$folder"
  cp "$(readlink -f "$1")" "$folder/$2"
  record "$(readlink -f "$1")"
}

git=$(git --exec-path)
programs="/usr/bin/git $git/git-remote-https /usr/bin/ssh /usr/bin/ssh-keygen"
for program in $programs; do
  copy "$program" "$(basename "$program")"
done

# Git runs git-remote-http for http:// URLs and git-remote-https for https:// URLs. Both are the same program.
ln -s git-remote-https "$root$(readlink -f "$git")/git-remote-http"

# shellcheck disable=SC2086 # The variable is a list and must be split.
ldd $programs | awk '$3 ~ "^/" { print $3 }' | sort -u | while read -r library; do
  printf '%s\n' "$in_base" | grep -qxF "$(basename "$library")" || copy "$library" "$(basename "$library")"
done

# Copy the time zones without the posix/ duplicates and the right/ variants, which count leap seconds.
mkdir -p "$root/usr/share"
cp -R /usr/share/zoneinfo "$root/usr/share/"
rm -rf "$root/usr/share/zoneinfo/posix" "$root/usr/share/zoneinfo/right"
record /usr/share/zoneinfo

# The copyright files refer to the full license texts in this folder.
cp -R /usr/share/common-licenses "$root/usr/share/"
