#!/bin/sh
# A replica is ready only while it hears from its primary. A failed primary therefore causes pod events, which wake the operator.
# A primary that starts without its replicas may have been replaced, so it must not count toward the disruption budget.
# Without --cacert, the client loads the system's CAs, which takes most of the probe's CPU time.
[ "${MEMBER_TLS:-}" != Required ] || set -- --tls --insecure --cacert /tls/ca.crt -p 6380
run_client() {
  REDISCLI_AUTH=$MEMBER_INTERNAL_PASSWORD valkey-cli --user operator "$@" &
  # containerd waits for a client that outlives the probe's timeout, and the timeout command of BusyBox leaves a zombie behind.
  checks=0
  while [ $((checks += 1)) -le 20 ] && sleep 0.1 && kill -0 $! 2>/dev/null; do :; done
  [ "$checks" -le 20 ] || kill $!
  wait
}
keep_primary_files
info=$(run_client "$@" info persistence replication)
case $info in
  *[!_]loading:1*) exit 1 ;;
  *role:*) ;;
  *) exit 1 ;;
esac
# A former primary that could continue from its offset has lost no write.
case $info in
  *aof_rewrite_in_progress:0*aof_rewrite_scheduled:0*master_link_status:up*) ! has_current_links || rm -rf /data/primary-files ;;
esac
# The start script has postponed the settings of the default user.
if [ -e /data/temp-default-user ]; then
  set -f
  # shellcheck disable=SC2046 # Each word is a rule.
  [ "$(run_client "$@" acl setuser default reset resetchannels $(cat /data/temp-default-user))" = OK ] || exit 1
  rm /data/temp-default-user
fi
case $info in
  *role:master*min_slaves_good_slaves:0*) [ ! -e /data/never-ready ] ;;
  *role:master* | *master_link_status:up*master_last_io_seconds_ago:[0-5][!0-9]*) [ ! -e /data/never-ready ] || rm /data/never-ready ;;
  *) exit 1 ;;
esac
