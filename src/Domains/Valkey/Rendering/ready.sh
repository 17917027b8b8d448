#!/bin/sh
# A replica is ready only while it hears from its primary. A failed primary therefore causes pod events, which wake the operator.
# A primary that starts without its replicas may have been replaced, so it must not count toward the disruption budget.
info=$(REDISCLI_AUTH=$MEMBER_INTERNAL_PASSWORD valkey-cli -t 2 --user operator info persistence replication)
case $info in
  *[!_]loading:1*) exit 1 ;;
  *role:master*min_slaves_good_slaves:0*) [ ! -e /data/never-ready ] ;;
  *role:master* | *master_link_status:up*master_last_io_seconds_ago:[0-5][!0-9]*) [ ! -e /data/never-ready ] || rm /data/never-ready ;;
  *) exit 1 ;;
esac
