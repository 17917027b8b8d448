#!/bin/sh
# Starts a member in the role that its volume stores. A member without a stored role or without data follows itself, because an empty
# primary would erase its replicas.
set -eu
cd /data
# A killed server leaves its temporary copies behind.
rm -f temp-*
# Files from a manual SAVE or CONFIG SET would make a cache look as if it had its data.
[ -z "${MEMBER_WRITES_NO_FILES:-}" ] || rm -rf appendonlydir dump.rdb
if [ -s valkey.conf ] && [ -s appendonlydir/appendonly.aof.manifest ]; then
  stored=$(sed -n -e '/^replicaof /p' -e '/^min-replicas-to-write /p' valkey.conf)
else
  stored="replicaof 127.0.0.1 6379"
fi
case ${MEMBER_TLS:-Disabled} in
  Disabled) stored=$(echo "$stored" | sed 's/svc 6380$/svc 6379/') ;;
  Required) stored=$(echo "$stored" | sed 's/svc 6379$/svc 6380/') ;;
esac
# The operator recognizes this script by the names of the next two variables.
stored_users=$([ ! -s valkey.conf ] || sed -n -e '/^user default /d' -e '/^user operator /d' -e '/^user /p' valkey.conf)
default_user="on ~* &* +@all -@admin +role +lastsave +client|list +slowlog|get +slowlog|len +commandlog|get +commandlog|len"
default_user="$default_user +latency|latest +latency|history +latency|histogram +latency|doctor"
: "${MEMBER_PASSWORD:?the password is empty}" "${MEMBER_INTERNAL_PASSWORD:?the password is empty}"
digest=$(printf %s "$MEMBER_PASSWORD" | sha256sum)
# Valkey 9.1 replays its files as the default user, and drops each transaction that this user may not run. With other settings, the user
# therefore starts without restrictions but cannot log in. The readiness probe applies the settings when the data has loaded.
if [ -s /config/default-user ]; then
  echo "#${digest%% *} $(cat /config/default-user)" >temp-default-user
  default_user="off ~* &* +@all -@admin"
fi
{
  cat /config/valkey.conf
  echo
  echo "${MEMBER_SETTINGS:-}"
  # No edit of the ConfigMap may hide the data from a member that has a stored role.
  printf '%s\n' "dir /data" "appendonly yes" "appenddirname appendonlydir" "appendfilename appendonly.aof"
  [ -z "${MEMBER_WRITES_NO_FILES:-}" ] || printf '%s\n' "appendonly no" "repl-diskless-load flush-before-load"
  if [ -n "${MEMBER_TLS:-}" ]; then
    printf '%s\n' "tls-port 6380" "tls-cert-file /tls/tls.crt" "tls-key-file /tls/tls.key" "tls-ca-cert-file /tls/ca.crt" \
      "tls-auth-clients no" "tls-auto-reload-interval 5"
    [ "$MEMBER_TLS" != Required ] || echo "port 0"
    case $stored in *"svc 6380"*) echo "tls-replication yes" ;; esac
  fi
  printf '%s\n' "$stored_users"
  echo "user default #${digest%% *} $default_user"
  # Protected mode would reject all remote clients if the default user has no password.
  echo "protected-mode no"
  echo "user operator on >$MEMBER_INTERNAL_PASSWORD ~* &* +@all"
  [ "$MEMBER_MEMORY_LIMIT" = 0 ] || echo "client-output-buffer-limit replica $((MEMBER_MEMORY_LIMIT / 4)) 0 0"
  echo 'save ""'
  echo "primaryuser operator"
  echo "primaryauth $MEMBER_INTERNAL_PASSWORD"
  echo "replica-announce-ip $MEMBER_HOST"
  echo "$stored"
} >valkey.conf.new
sync valkey.conf.new
: >never-ready
mv valkey.conf.new valkey.conf
keep_primary_files || :
exec valkey-server /data/valkey.conf
