namespace GitOpsOperator.TestKit.Manifests;

/// <summary>An <c>EtcdCluster</c> manifest that sets every field.</summary>
public static class EtcdManifestWithEverything
{
    public const string Text = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: everything}
        spec:
          size: 5
          version: v3.5.33
          image:
            repository: "registry.example:5000/etcd"
            tag: 3.5.33-0
            digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
            path: /opt/etcd/bin
          storage: {size: 8Gi, storageClassName: fast}
          resources: {requests: {cpu: 500m}, limits: {memory: 2Gi}}
          options:
            quotaBackendBytes: 4Gi
            autoCompaction: {mode: periodic, retention: 1h}
            snapshotCount: 5000
            heartbeatInterval: 200
            electionTimeout: 2000
            extraFlags: {metrics: extensive}
          nodeSelector: {disk: ssd}
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                  - matchExpressions: [{key: zone, operator: In, values: [a, b]}]
          tolerations: [{key: dedicated, operator: Equal, value: etcd, effect: NoSchedule}]
          topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
          priorityClassName: high
          imagePullSecrets: [{name: registry}]
          podLabels: {team: orders}
          podAnnotations: {example.com/a: b}
          podTemplate:
            spec:
              runtimeClassName: gvisor
              terminationGracePeriodSeconds: 60
              containers: [{name: etcd, env: [{name: GOMAXPROCS, value: "2"}]}, {name: sidecar, image: registry.example/sidecar}]
          clientService: {type: LoadBalancer, annotations: {example.com/internal: "true"}}
          networkPolicy:
            clients:
              - {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}, podSelector: {}}
              - {ipBlock: {cidr: 10.0.0.0/8, except: [10.1.0.0/16]}}
          tls:
            peer: {mode: Allowed}
            client: {mode: Required}
            duration: 720h
            subjectAltNames: [etcd.example.com, 192.0.2.1]
            issuer: {secret: company-ca}
            overlap: 7d
            clusterDomain: example.internal
          auth:
            users:
              - {name: client, roles: [root]}
              - {name: orders, roles: [orders, shared]}
              - {name: patroni, roles: [orders], password: {secret: patroni-etcd, key: etcd}}
            roles:
              - {name: orders, permissions: [{prefix: /orders/}, {key: a, rangeEnd: "c\\d", type: Read}]}
              - {name: shared, permissions: [{prefix: "", type: Read}, {key: /ä, type: Write}]}
            prune: true
          backup:
            schedule: "0 3 * * *"
            timeZone: Europe/Berlin
            keep: 7
            retain: {daily: 14, weekly: 8, monthly: 12}
            s3:
              bucket: company-etcd
              prefix: production/
              region: eu-central-1
              endpoint: https://s3.example.com
              credentialsSecret: s3
              caBundle: |
                -----BEGIN CERTIFICATE-----
                MIIBcDCCARegAwIBAgIUCoUp4XlD1RStJeltkieTYhs8dq8wCgYIKoZIzj0EAwIw
                DTELMAkGA1UEAwwCY2EwIBcNMjYxMjIxMTA0NDExWhgPMjEyNjExMjcxMDQ0MTFa
                MA0xCzAJBgNVBAMMAmNhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAELhxD1QGg
                TKz0RbnleOyOIie9qR+5aTkyxb9AR8PEyUJV1zgxpx+LT3H3hA23FM0bkPn2eUAa
                D5ScWvBgiGOz1qNTMFEwHQYDVR0OBBYEFHkpzNSN87ct7osgRRaCCHRVQz5DMB8G
                A1UdIwQYMBaAFHkpzNSN87ct7osgRRaCCHRVQz5DMA8GA1UdEwEB/wQFMAMBAf8w
                CgYIKoZIzj0EAwIDRwAwRAIgJOUETFWulbLxSZSfzOboSgdkCtHi6pQoD3ktw8u/
                iOMCIEDsuoVv6xbNRcKvBALoPl0s9bc2nhbMens/WLxvuR9O
                -----END CERTIFICATE-----
          maintenance: {schedule: "0 4 * * 0", timeZone: Asia/Kolkata}
          restore: {claim: payments-snapshots, file: snapshot-3.db}
          keepHistory: true
          grace: 5m
          suspend: true
          hibernate: true
          mode: report
          rolloutPolicy: Always
          deletionPolicy: Delete
          deleteVolumes: true
        """;
}
