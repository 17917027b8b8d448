apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: gitops-operator
spec:
  groups:
    - name: gitops-operator
      rules:
        - alert: GitOpsOperatorNobodyActs
          expr: sum by (operator_id, shard) (gitops_operator_leader) < 1 or absent(gitops_operator_leader)
          for: 3m
          labels: {severity: critical}
          annotations:
            summary: No replica of the GitOps operator is active.
            description: Clusters keep running, but commits are not carried out and failed members are not replaced. Look at the pods' logs and at the Lease.
        - alert: GitOpsOperatorShardMissing
          # A shard without a running pod has no series that could be 0.
          expr: count by (operator_id) (count by (operator_id, shard) (gitops_operator_leader)) < max by (operator_id) (gitops_operator_shards)
          for: 3m
          labels: {severity: critical}
          annotations:
            summary: A shard of the GitOps operator does not run.
            description: Its clusters keep running, but nobody looks after them and their alerts are silent. Look at the pods of each shard.
        - alert: GitOpsOperatorTwoAct
          # Each shard has one that is active (docs/sharding.md).
          expr: sum by (operator_id, shard) (gitops_operator_leader) > 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: More than one replica of the GitOps operator is active.
            description: Two operators with one id and different leases, or one without election. Stop one.
        - alert: GitOpsOperatorRepositoryNotFollowed
          expr: max by (repository) (gitops_operator_repository_error) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The repository {{ $labels.repository }} cannot be followed.
            description: New commits are not carried out; clusters stay as they are. The operator's log names the error.
        - alert: GitOpsOperatorSyncStale
          expr: min by (repository) (gitops_operator_sync_age_seconds) > 900
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The repository {{ $labels.repository }} was last seen {{ $value | humanizeDuration }} ago.
        - alert: GitOpsOperatorLiveStateStale
          expr: max by (domain) (gitops_operator_watch_staleness_seconds) > 300
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Live state of {{ $labels.domain }} clusters has not been known to be fresh for {{ $value | humanizeDuration }}.
            description: The API server does not answer the operator's watches.
        - alert: GitOpsOperatorRefused
          expr: max by (domain, cluster_namespace, cluster, rule) (gitops_operator_cluster_blocked_info) == 1
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: What git wants of {{ $labels.cluster_namespace }}/{{ $labels.cluster }} is held up by {{ $labels.rule }}.
            description: The status branch says why, and what to do.
        - alert: GitOpsOperatorMemberDown
          # By what the operator sees, so that it needs no series of the member itself.
          expr: max by (domain, cluster_namespace, cluster) (gitops_operator_cluster_members{healthy="false"}) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $value }} of the members of {{ $labels.cluster_namespace }}/{{ $labels.cluster }} have not been healthy for ten minutes."
            description: The status of the cluster names them, says what the operator does, and what you do (docs/troubleshooting.md).
        - alert: GitOpsOperatorClientsNotServed
          expr: max by (domain, cluster_namespace, cluster, rule) (gitops_operator_cluster_blocked_info{rule=~"quorum-lost|no-space|corrupt"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $labels.cluster_namespace }}/{{ $labels.cluster }} does not serve its clients, or takes no writes: {{ $labels.rule }}."
            description: The status of the cluster says what to do (docs/troubleshooting.md).
        - alert: GitOpsOperatorStatusNotWritten
          expr: max by (repository) (gitops_operator_repository_status_error) == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The status of the repository {{ $labels.repository }} is not written back.
            description: Clusters are looked after as ever, and what git says of them is old. The operator's page and log have the error.
        - alert: GitOpsOperatorNotConverging
          expr: max by (domain, cluster_namespace, cluster) (gitops_operator_cluster_phase{phase="progressing"}) == 1
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.cluster_namespace }}/{{ $labels.cluster }} has been progressing for an hour."
        - alert: GitOpsOperatorDrift
          expr: max by (domain, cluster_namespace, cluster) (gitops_operator_cluster_drifts) > 0
          for: 30m
          labels: {severity: info}
          annotations:
            summary: "{{ $labels.cluster_namespace }}/{{ $labels.cluster }} differs from git in {{ $value }} places."
        - alert: GitOpsOperatorCertificateNotRenewed
          expr: time() - max by (domain, cluster_namespace, cluster, certificate) (gitops_operator_cluster_certificate_renewal_timestamp_seconds) > 3600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The certificate in Secret {{ $labels.certificate }} of {{ $labels.cluster_namespace }}/{{ $labels.cluster }} was to be renewed {{ $value | humanizeDuration }} ago.
            description: Members that start after it has expired are not let in. The status branch says what keeps the operator from renewing it.
        - alert: GitOpsOperatorBackupLate
          expr: time() - max by (domain, cluster_namespace, cluster) (gitops_operator_cluster_backup_due_timestamp_seconds) > 3600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: A backup of {{ $labels.cluster_namespace }}/{{ $labels.cluster }} was due {{ $value | humanizeDuration }} ago.
            description: The condition BackedUp of the cluster says why there is none.
        - alert: GitOpsOperatorPassesFail
          expr: sum by (domain) (increase(gitops_operator_passes_total{result="failed"}[15m])) > 10
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Looks at {{ $labels.domain }} clusters fail again and again.
            description: "{{ $value | humanize }} in 15 minutes; the operator's log has the errors."
