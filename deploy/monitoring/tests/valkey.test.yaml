# Unit tests for `promtool test rules`. The rule file contains the groups from valkey-rules.yaml.
rule_files: [valkey-rules.yaml]
evaluation_interval: 1m
tests:
  - name: A store without an eviction policy fills up
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 800x9 950x30
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", role="master", maxmemory_policy="noeviction"}'
        values: 1x40
      - series: 'redis_errors_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", err="OOM"}'
        values: _x25 1+10x14
    alert_rule_test:
      - {eval_time: 19m, alertname: ValkeyMemoryNearLimit, exp_alerts: []}
      - eval_time: 21m
        alertname: ValkeyMemoryNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts}
            exp_annotations:
              summary: Valkey shop/carts uses 95% of maxmemory.
              description: It has no eviction policy, so it rejects writes at the limit. Delete keys, or raise the memory limit and maxmemory.
      - {eval_time: 29m, alertname: ValkeyOutOfMemory, exp_alerts: []}
      - eval_time: 32m
        alertname: ValkeyOutOfMemory
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, cluster: carts}
            exp_annotations:
              summary: Valkey shop/carts rejects writes, because it has reached maxmemory.
              description: It has no keys that it may evict. Delete keys, or raise the memory limit and maxmemory.
  - name: A cache is too small for its readers
    interval: 1m
    input_series:
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db0"}'
        values: 600x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db1"}'
        values: 400x40
      - series: 'redis_evicted_keys_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+200x40
      - series: 'redis_keyspace_hits_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+10x40
      - series: 'redis_keyspace_misses_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+200x40
    alert_rule_test:
      - eval_time: 30m
        alertname: ValkeyEvictionsHigh
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts}
            exp_annotations:
              summary: Valkey shop/carts evicts keys before clients can read them.
              description: It evicts more keys in 10 minutes than it holds, and most reads miss. Raise the memory limit and maxmemory, or cache less data.
  - name: Clients use up the connections, so that the exporter is rejected for a while
    interval: 1m
    input_series:
      - series: 'redis_connected_clients{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 95x9 stale _x10 10x19
      - series: 'redis_max_clients{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 100x9 stale _x10 100x19
      - series: 'redis_rejected_connections_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x9 stale _x10 500x19
      - series: 'redis_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1x9 0x10 1x19
    alert_rule_test:
      - eval_time: 8m
        alertname: ValkeyConnectionsNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts, pod: valkey-carts-0-0}
            exp_annotations:
              summary: Member valkey-carts-0-0 of Valkey shop/carts uses 95% of its connections.
              description: It rejects new clients at the limit. Find the application that holds the connections, or raise maxclients in spec.config.
      - {eval_time: 8m, alertname: ValkeyConnectionsRejected, exp_alerts: []}
      - eval_time: 20m
        alertname: ValkeyExporterFailing
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts, pod: valkey-carts-0-0}
            exp_annotations:
              summary: The exporter cannot query member valkey-carts-0-0 of Valkey shop/carts.
              description: The member is down, has reached maxclients or rejects the exporter. Check the log of the container "exporter".
      - eval_time: 22m
        alertname: ValkeyConnectionsRejected
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts, pod: valkey-carts-0-0}
            exp_annotations:
              summary: Member valkey-carts-0-0 of Valkey shop/carts has rejected connections.
              description: It reached maxclients in the last 15 minutes. Find the application that holds the connections, or raise maxclients in spec.config.
      - {eval_time: 40m, alertname: ValkeyConnectionsRejected, exp_alerts: []}
  - name: One replica falls behind, and another loses its link
    interval: 1m
    input_series:
      - series: 'redis_master_repl_offset{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+1000x40
      - series: 'redis_connected_slave_offset_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", slave_ip="valkey-carts-1-0", slave_port="6379", slave_state="online"}'
        values: 0+500x40
      - series: 'redis_master_link_up{namespace="shop", cluster="carts", pod="valkey-carts-2-0", managed_by="gitops-operator", master_host="valkey-carts-0-0"}'
        values: 1x4 0x35
    alert_rule_test:
      - eval_time: 10m
        alertname: ValkeyReplicaLagging
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts, slave_ip: valkey-carts-1-0}
            exp_annotations:
              summary: Replica valkey-carts-1-0 of Valkey shop/carts is more than a minute behind.
              description: A failover to this replica would lose those writes. Check its CPU, disk and network.
      - {eval_time: 19m, alertname: ValkeyReplicationDown, exp_alerts: []}
      - eval_time: 21m
        alertname: ValkeyReplicationDown
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, cluster: carts, pod: valkey-carts-2-0}
            exp_annotations:
              summary: Member valkey-carts-2-0 of Valkey shop/carts is not replicating.
              description: The replica lacks recent writes. Run "gitops-operator status valkey/shop/carts", and check the replica's log.

  # No alert may fire at any time in the following cases.
  - name: A full cache evicts many keys, but most reads hit
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", role="master", maxmemory_policy="allkeys-lru"}'
        values: 1x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db0"}'
        values: 600x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db1"}'
        values: 400x40
      - series: 'redis_evicted_keys_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+200x40
      - series: 'redis_keyspace_hits_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+900x40
      - series: 'redis_keyspace_misses_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+200x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: A full cache with many misses evicts slowly
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", role="master", maxmemory_policy="volatile-lru"}'
        values: 1x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db0"}'
        values: 600x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db1"}'
        values: 400x40
      - series: 'redis_evicted_keys_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+50x40
      - series: 'redis_keyspace_hits_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+10x40
      - series: 'redis_keyspace_misses_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+50x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: Lowering maxmemory evicts most keys at once
    interval: 1m
    input_series:
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db0"}'
        values: 600x40
      - series: 'redis_db_keys{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", db="db1"}'
        values: 400x40
      - series: 'redis_evicted_keys_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x9 9000x30
      - series: 'redis_keyspace_hits_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+10x40
      - series: 'redis_keyspace_misses_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+50x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: A replication buffer exceeds the free memory
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1100x40
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 400x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", role="master", maxmemory_policy="noeviction"}'
        values: 1x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: A single member has no maxmemory
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 950x40
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", role="master", maxmemory_policy="noeviction"}'
        values: 1x40
      - series: 'redis_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1x40
      - series: 'redis_connected_slaves{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0x40
      - series: 'redis_master_repl_offset{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 0+1000x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: A replica restarts and copies the data for ten minutes
    interval: 1m
    input_series:
      - series: 'redis_up{namespace="shop", cluster="carts", pod="valkey-carts-1-0", managed_by="gitops-operator"}'
        values: 1x4 0x1 1x33
      - series: 'redis_master_link_up{namespace="shop", cluster="carts", pod="valkey-carts-1-0", managed_by="gitops-operator", master_host="valkey-carts-0-0"}'
        values: 1x4 stale _ 0x9 1x23
      - series: 'redis_master_repl_offset{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000+1000x40
      - series: 'redis_connected_slave_offset_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", slave_ip="valkey-carts-1-0", slave_port="6379", slave_state="online"}'
        values: 900+1000x4 stale _x11 17900+1000x23
      - series: 'redis_connected_slave_offset_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", slave_ip="valkey-carts-1-0", slave_port="6379", slave_state="send_bulk"}'
        values: _x7 0x9 stale
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: The primary hands over its role and restarts, which resets its counters
    interval: 1m
    input_series:
      - series: 'redis_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1x10 0x1 1x27
      - series: 'redis_rejected_connections_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 7x10 stale _ 0x27
      - series: 'redis_errors_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", err="OOM"}'
        values: 3x10 stale
      - series: 'redis_master_repl_offset{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator"}'
        values: 1000+1000x10 stale _ 0 15000+1000x26
      - series: 'redis_connected_slave_offset_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", slave_ip="valkey-carts-1-0", slave_port="6379", slave_state="online"}'
        values: 900+1000x9 stale
      - series: 'redis_master_link_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0", managed_by="gitops-operator", master_host="valkey-carts-1-0"}'
        values: _x10 1 stale _ 0 1x26
      - series: 'redis_master_link_up{namespace="shop", cluster="carts", pod="valkey-carts-1-0", managed_by="gitops-operator", master_host="valkey-carts-0-0"}'
        values: 1x9 stale
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
  - name: A server that the operator does not manage fails
    interval: 1m
    input_series:
      - series: 'redis_memory_used_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 1000x40
      - series: 'redis_mem_not_counted_for_eviction_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 0x40
      - series: 'redis_memory_max_bytes{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 1000x40
      - series: 'redis_instance_info{namespace="shop", cluster="carts", pod="valkey-carts-0-0", role="master", maxmemory_policy="noeviction"}'
        values: 1x40
      - series: 'redis_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 0x40
      - series: 'redis_master_link_up{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 0x40
      - series: 'redis_rejected_connections_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0"}'
        values: 0+1x40
      - series: 'redis_errors_total{namespace="shop", cluster="carts", pod="valkey-carts-0-0", err="OOM"}'
        values: 0+1x40
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m, exp_samples: []}
