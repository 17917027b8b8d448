#!/bin/sh
# Keeps the files of a former primary, which a full synchronization would delete. The synchronization can begin without notice, so a primary
# always has hard links to its files. Valkey only appends to these files, and replaces the manifest whenever it adds or removes one.
has_primary_role() { ! grep -q '^replicaof ' /data/valkey.conf; }
has_current_links() { [ /data/primary-files/appendonly.aof.manifest -ef /data/appendonlydir/appendonly.aof.manifest ]; }
has_room() {
  # A rewrite needs space for a new base file, while the other files keep growing.
  free_kib=$(df -Pk /data | tail -n 1 | tr -s ' ' | cut -d ' ' -f 4)
  used_kib=$(du -sk /data/appendonlydir | cut -f 1)
  [ "$free_kib" -gt $((used_kib * 2 + 131072)) ]
}
keep_primary_files() (
  cd /data || exit
  if has_current_links; then
    :
  elif [ -s appendonlydir/appendonly.aof.manifest ] && has_primary_role; then
    # The role is checked again, because the links must not lead to the files of a synchronization.
    rm -rf primary-files.new && mkdir primary-files.new && ln appendonlydir/* primary-files.new && has_primary_role \
      && rm -rf primary-files && mv primary-files.new primary-files
    rm -rf primary-files.new
  elif [ -d primary-files ]; then
    mkdir -p former-primary && touch primary-files && mv primary-files "former-primary/$(date -u +%Y%m%dT%H%M%SZ)" || rm -rf primary-files
  fi
  set -- former-primary/*
  if [ -d "$1" ] && { [ -n "$(find "$1" -prune -mmin +1440)" ] || ! has_room; }; then rm -rf "$1"; fi
)
