{{- if $.Values.monitoring.enabled }}
# Alerts on the metrics of redis_exporter, which spec.metrics adds to a Valkey. The PodMonitor sets the "cluster" and "managed_by" labels.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Values.fullnameOverride }}-valkey
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/name: gitops-operator
    app.kubernetes.io/part-of: gitops-operator
    {{- with $.Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: gitops-operator-valkey
      rules:
        - alert: ValkeyMemoryNearLimit
          # A server with an eviction policy is expected to be full. Valkey does not count its replication and file buffers toward
          # maxmemory.
          expr: |
            max by (namespace, cluster) (
              (redis_memory_used_bytes{managed_by="gitops-operator"} - redis_mem_not_counted_for_eviction_bytes) / (redis_memory_max_bytes > 0)
              and on (namespace, pod) redis_instance_info{role="master", maxmemory_policy="noeviction"}
            ) > 0.9
          for: 10m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeymemorynearlimit
            {{- end }}
            summary: Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} uses {{`{{`}} $value | humanizePercentage }} of maxmemory.
            description: It has no eviction policy, so it rejects writes at the limit. Delete keys, or raise the memory limit and maxmemory.
        - alert: ValkeyOutOfMemory
          # Also covers the volatile-* policies, which reject writes when no key has an expiry.
          expr: sum by (namespace, cluster) (increase(redis_errors_total{managed_by="gitops-operator", err="OOM"}[5m])) > 0
          for: 5m
          labels: {severity: critical, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyoutofmemory
            {{- end }}
            summary: Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} rejects writes, because it has reached maxmemory.
            description: It has no keys that it may evict. Delete keys, or raise the memory limit and maxmemory.
        - alert: ValkeyEvictionsHigh
          # Evictions alone are normal for a cache. The duration exceeds the range, so lowering maxmemory once does not fire the alert.
          expr: |
            sum by (namespace, cluster) (increase(redis_evicted_keys_total{managed_by="gitops-operator"}[10m]))
              > max by (namespace, cluster) (sum without (db) (redis_db_keys{managed_by="gitops-operator"}))
            and
            sum by (namespace, cluster) (rate(redis_keyspace_misses_total{managed_by="gitops-operator"}[10m]))
              > sum by (namespace, cluster) (rate(redis_keyspace_hits_total{managed_by="gitops-operator"}[10m]))
          for: 15m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyevictionshigh
            {{- end }}
            summary: Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} evicts keys before clients can read them.
            description: It evicts more keys in 10 minutes than it holds, and most reads miss. Raise the memory limit and maxmemory, or cache less data.
        - alert: ValkeyConnectionsNearLimit
          expr: max by (namespace, cluster, pod) (redis_connected_clients{managed_by="gitops-operator"} / redis_max_clients) > 0.9
          for: 5m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyconnectionsnearlimit
            {{- end }}
            summary: Member {{`{{`}} $labels.pod }} of Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} uses {{`{{`}} $value | humanizePercentage }} of its connections.
            description: It rejects new clients at the limit. Find the application that holds the connections, or raise maxclients in spec.config.
        - alert: ValkeyConnectionsRejected
          # The server rejects the exporter too, so the range must span the scrapes that failed.
          expr: max by (namespace, cluster, pod) (increase(redis_rejected_connections_total{managed_by="gitops-operator"}[15m])) > 0
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyconnectionsrejected
            {{- end }}
            summary: Member {{`{{`}} $labels.pod }} of Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} has rejected connections.
            description: It reached maxclients in the last 15 minutes. Find the application that holds the connections, or raise maxclients in spec.config.
        - alert: ValkeyReplicationDown
          # The link is also down while a new or restarted replica copies the data.
          expr: max by (namespace, cluster, pod) (redis_master_link_up{managed_by="gitops-operator"}) == 0
          for: 15m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyreplicationdown
            {{- end }}
            summary: Member {{`{{`}} $labels.pod }} of Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} is not replicating.
            description: The replica lacks recent writes. Run "gitops-operator status valkey/{{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }}", and check the replica's log.
        - alert: ValkeyReplicaLagging
          # Compares offsets, because the "lag" that Valkey reports is only the age of the replica's last acknowledgment.
          expr: |
            max by (namespace, cluster, slave_ip) (
              redis_connected_slave_offset_bytes{managed_by="gitops-operator", slave_state="online"}
                < ignoring (slave_ip, slave_port, slave_state) group_left ()
              redis_master_repl_offset offset 1m
            )
          for: 5m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyreplicalagging
            {{- end }}
            summary: Replica {{`{{`}} $labels.slave_ip }} of Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }} is more than a minute behind.
            description: A failover to this replica would lose those writes. Check its CPU, disk and network.
        - alert: ValkeyExporterFailing
          expr: max by (namespace, cluster, pod) (redis_up{managed_by="gitops-operator"}) == 0
          for: 10m
          labels: {severity: warning, kubernetes_cluster: "{{`{{`}} $externalLabels.cluster }}"}
          annotations:
            {{- with $.Values.monitoring.runbookUrl }}
            runbook_url: {{ . }}#valkeyexporterfailing
            {{- end }}
            summary: The exporter cannot query member {{`{{`}} $labels.pod }} of Valkey {{`{{`}} $labels.namespace }}/{{`{{`}} $labels.cluster }}.
            description: The member is down, has reached maxclients or rejects the exporter. Check the log of the container "exporter".
{{- end }}
