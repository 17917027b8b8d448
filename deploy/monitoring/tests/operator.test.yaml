# promtool test rules; the rules are the groups of operator-rules.yaml.
rule_files: [operator-rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_leader{pod="a"}', values: "1x5 0x20"}
      - {series: 'gitops_operator_leader{pod="b"}', values: "0x25"}
    alert_rule_test:
      - {eval_time: 5m, alertname: GitOpsOperatorNobodyActs, exp_alerts: []}
      - eval_time: 10m
        alertname: GitOpsOperatorNobodyActs
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of the GitOps operator is active.
              description: Clusters keep running, but commits are not carried out and failed members are not replaced. Look at the pods' logs and at the Lease.
      - {eval_time: 10m, alertname: GitOpsOperatorTwoAct, exp_alerts: []}
  - interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 10m
        alertname: GitOpsOperatorNobodyActs
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No replica of the GitOps operator is active.
              description: Clusters keep running, but commits are not carried out and failed members are not replaced. Look at the pods' logs and at the Lease.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_leader{pod="a"}', values: "1x10"}
      - {series: 'gitops_operator_leader{pod="b"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 5m
        alertname: GitOpsOperatorTwoAct
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: More than one replica of the GitOps operator is active.
              description: Two operators with one id and different leases, or one without election. Stop one.
  # Of three shards the last one goes. Another operator, with an id of its own, runs beside the default one.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_leader{pod="a", operator_id="team-a", shard="0"}', values: "1x20"}
      - {series: 'gitops_operator_leader{pod="b", operator_id="team-a", shard="1"}', values: "1x20"}
      - {series: 'gitops_operator_leader{pod="c", operator_id="team-a", shard="2"}', values: "1x5 stale"}
      - {series: 'gitops_operator_shards{pod="a", operator_id="team-a"}', values: "3x20"}
      - {series: 'gitops_operator_leader{pod="d", operator_id="team-b"}', values: "1x20"}
      - {series: 'gitops_operator_leader{pod="e"}', values: "1x20"}
      - {series: 'gitops_operator_shards{pod="e"}', values: "1x20"}
    alert_rule_test:
      - {eval_time: 5m, alertname: GitOpsOperatorShardMissing, exp_alerts: []}
      - {eval_time: 5m, alertname: GitOpsOperatorTwoAct, exp_alerts: []}
      - eval_time: 10m
        alertname: GitOpsOperatorShardMissing
        exp_alerts:
          - exp_labels: {severity: critical, operator_id: team-a}
            exp_annotations:
              summary: A shard of the GitOps operator does not run.
              description: Its clusters keep running, but nobody looks after them and their alerts are silent. Look at the pods of each shard.
  # Three operators share the clusters: of the first shard one replica is active, of the second none, of the third two.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_leader{pod="a", shard="0"}', values: "1x10"}
      - {series: 'gitops_operator_leader{pod="b", shard="0"}', values: "0x10"}
      - {series: 'gitops_operator_leader{pod="c", shard="1"}', values: "0x10"}
      - {series: 'gitops_operator_leader{pod="d", shard="2"}', values: "1x10"}
      - {series: 'gitops_operator_leader{pod="e", shard="2"}', values: "1x10"}
    alert_rule_test:
      - eval_time: 5m
        alertname: GitOpsOperatorTwoAct
        exp_alerts:
          - exp_labels: {severity: critical, shard: "2"}
            exp_annotations:
              summary: More than one replica of the GitOps operator is active.
              description: Two operators with one id and different leases, or one without election. Stop one.
      - eval_time: 5m
        alertname: GitOpsOperatorNobodyActs
        exp_alerts:
          - exp_labels: {severity: critical, shard: "1"}
            exp_annotations:
              summary: No replica of the GitOps operator is active.
              description: Clusters keep running, but commits are not carried out and failed members are not replaced. Look at the pods' logs and at the Lease.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_repository_error{pod="a", repository="platform"}', values: "0x5 1x20"}
      - {series: 'gitops_operator_repository_error{pod="b", repository="platform"}', values: "0x25"}
      - {series: 'gitops_operator_sync_age_seconds{pod="a", repository="platform"}', values: "30x5 60+60x60"}
    alert_rule_test:
      - {eval_time: 12m, alertname: GitOpsOperatorRepositoryNotFollowed, exp_alerts: []}
      - eval_time: 20m
        alertname: GitOpsOperatorRepositoryNotFollowed
        exp_alerts:
          - exp_labels: {severity: warning, repository: platform}
            exp_annotations:
              summary: The repository platform cannot be followed.
              description: New commits are not carried out; clusters stay as they are. The operator's log names the error.
      - {eval_time: 20m, alertname: GitOpsOperatorSyncStale, exp_alerts: []}
      - eval_time: 30m
        alertname: GitOpsOperatorSyncStale
        exp_alerts:
          - exp_labels: {severity: warning, repository: platform}
            exp_annotations:
              summary: The repository platform was last seen 25m 0s ago.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_cluster_blocked_info{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders", rule="size-odd"}', values: "1x30"}
      - {series: 'gitops_operator_cluster_phase{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders", phase="progressing"}', values: "1x90"}
      - {series: 'gitops_operator_cluster_certificate_renewal_timestamp_seconds{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders", certificate="orders-tls-0"}', values: "600x90"}
      - {series: 'gitops_operator_cluster_certificate_renewal_timestamp_seconds{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders", certificate="orders-ca"}', values: "9000x90"}
      - {series: 'gitops_operator_cluster_backup_due_timestamp_seconds{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders"}', values: "600x90"}
      - {series: 'gitops_operator_cluster_drifts{pod="a", domain="etcd", cluster_namespace="shop", cluster="orders"}', values: "2x60"}
      - {series: 'gitops_operator_watch_staleness_seconds{pod="a", domain="etcd"}', values: "0+60x30"}
      - {series: 'gitops_operator_passes_total{pod="a", domain="etcd", result="failed"}', values: "0+2x60"}
    alert_rule_test:
      - {eval_time: 14m, alertname: GitOpsOperatorRefused, exp_alerts: []}
      - eval_time: 20m
        alertname: GitOpsOperatorRefused
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd, cluster_namespace: shop, cluster: orders, rule: size-odd}
            exp_annotations:
              summary: What git wants of shop/orders is held up by size-odd.
              description: The status branch says why, and what to do.
      - eval_time: 70m
        alertname: GitOpsOperatorNotConverging
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd, cluster_namespace: shop, cluster: orders}
            exp_annotations: {summary: shop/orders has been progressing for an hour.}
      - eval_time: 40m
        alertname: GitOpsOperatorDrift
        exp_alerts:
          - exp_labels: {severity: info, domain: etcd, cluster_namespace: shop, cluster: orders}
            exp_annotations: {summary: shop/orders differs from git in 2 places.}
      - eval_time: 15m
        alertname: GitOpsOperatorLiveStateStale
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd}
            exp_annotations:
              summary: Live state of etcd clusters has not been known to be fresh for 15m 0s.
              description: The API server does not answer the operator's watches.
      - {eval_time: 69m, alertname: GitOpsOperatorBackupLate, exp_alerts: []}
      - eval_time: 80m
        alertname: GitOpsOperatorBackupLate
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd, cluster_namespace: shop, cluster: orders}
            exp_annotations:
              summary: A backup of shop/orders was due 1h 10m 0s ago.
              description: The condition BackedUp of the cluster says why there is none.
      - {eval_time: 69m, alertname: GitOpsOperatorCertificateNotRenewed, exp_alerts: []}
      - eval_time: 80m
        alertname: GitOpsOperatorCertificateNotRenewed
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd, cluster_namespace: shop, cluster: orders, certificate: orders-tls-0}
            exp_annotations:
              summary: The certificate in Secret orders-tls-0 of shop/orders was to be renewed 1h 10m 0s ago.
              description: Members that start after it has expired are not let in. The status branch says what keeps the operator from renewing it.
      - eval_time: 30m
        alertname: GitOpsOperatorPassesFail
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd}
            exp_annotations:
              summary: Looks at etcd clusters fail again and again.
              description: 30 in 15 minutes; the operator's log has the errors.
  - interval: 1m
    input_series:
      - {series: 'gitops_operator_cluster_members{domain="etcd", cluster_namespace="shop", cluster="orders", healthy="false", pod="a"}', values: "1x30"}
      - {series: 'gitops_operator_cluster_members{domain="etcd", cluster_namespace="shop", cluster="calm", healthy="false", pod="a"}', values: "1x5 0x25"}
      - series: 'gitops_operator_cluster_blocked_info{domain="etcd", cluster_namespace="shop", cluster="orders", rule="quorum-lost", pod="a"}'
        values: "1x30"
      - {series: 'gitops_operator_repository_status_error{repository="platform", pod="a"}', values: "1x30"}
    alert_rule_test:
      - eval_time: 12m
        alertname: GitOpsOperatorMemberDown
        exp_alerts:
          - exp_labels: {severity: warning, domain: etcd, cluster_namespace: shop, cluster: orders}
            exp_annotations:
              summary: 1 of the members of shop/orders have not been healthy for ten minutes.
              description: The status of the cluster names them, says what the operator does, and what you do (docs/troubleshooting.md).
      - eval_time: 3m
        alertname: GitOpsOperatorClientsNotServed
        exp_alerts:
          - exp_labels: {severity: critical, domain: etcd, cluster_namespace: shop, cluster: orders, rule: quorum-lost}
            exp_annotations:
              summary: "shop/orders does not serve its clients, or takes no writes: quorum-lost."
              description: The status of the cluster says what to do (docs/troubleshooting.md).
      - eval_time: 12m
        alertname: GitOpsOperatorStatusNotWritten
        exp_alerts:
          - exp_labels: {severity: warning, repository: platform}
            exp_annotations:
              summary: The status of the repository platform is not written back.
              description: Clusters are looked after as ever, and what git says of them is old. The operator's page and log have the error.
