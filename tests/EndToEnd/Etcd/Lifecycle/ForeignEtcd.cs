namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>
/// Provides an etcd cluster named <c>shop</c> that the operator does not manage. Like a typical Helm chart, it has one StatefulSet and its
/// own Services.
/// </summary>
internal static class ForeignEtcd
{
    /// <summary>The URL of the client Service. This Service also selects the voters that the operator adds during an import.</summary>
    public const string Clients = "http://shop.default.svc:2379";

    /// <summary>The manifest line that labels the operator's pods, so that the client Service selects them.</summary>
    public const string PodLabels = "  podLabels: {tier: shop}";

    /// <param name="secret">The Secret that holds the certificate, key and CA for client TLS. Null disables TLS.</param>
    /// <param name="peers">The DNS domain of the peer URLs that the members advertise.</param>
    public static string Yaml(int size, string version, string? secret = null, string peers = "shop-peers.default.svc")
    {
        var scheme = secret is null ? "http" : "https";
        var all = Enumerable.Range(0, size).Select(at => $"shop-{at}=http://shop-{at}.{peers}:2380");
        string[] flags =
        [
            "--name=$(NAME)",
            "--data-dir=/data/etcd",
            "--listen-peer-urls=http://0.0.0.0:2380",
            $"--listen-client-urls={scheme}://0.0.0.0:2379",
            $"--initial-advertise-peer-urls=http://$(NAME).{peers}:2380",
            $"--advertise-client-urls={scheme}://$(NAME).shop-peers.default.svc:2379,{scheme}://shop.default.svc:2379",
            $"--initial-cluster={string.Join(',', all)}",
            .. secret is null
                ? Array.Empty<string>()
                : ["--cert-file=/tls/tls.crt", "--key-file=/tls/tls.key", "--trusted-ca-file=/tls/ca.crt", "--client-cert-auth"],
        ];
        return $$"""
            apiVersion: v1
            kind: Service
            metadata: {name: shop-peers}
            spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: shop}, ports: [{port: 2380}]}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: shop}
            spec: {selector: {tier: shop, gitops-operator.dev/role: voter}, ports: [{port: 2379}]}
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: shop}
            spec:
              replicas: {{size}}
              serviceName: shop-peers
              podManagementPolicy: Parallel
              selector: {matchLabels: {app: shop} }
              template:
                metadata: {labels: {app: shop, tier: shop, gitops-operator.dev/role: voter} }
                spec:
                  containers:
                    - name: etcd
                      image: gcr.io/etcd-development/etcd:v{{version}}
                      command: [/usr/local/bin/etcd]
                      args: {{JsonSerializer.Serialize(flags)}}
                      env: [{name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name} } }]
                      readinessProbe: {tcpSocket: {port: 2379}, periodSeconds: 1}
                      volumeMounts: [{name: data, mountPath: /data}{{(secret is null ? "" : ", {name: tls, mountPath: /tls}")}}]
                  volumes: [{name: data, emptyDir: {} }{{(secret is null ? "" : $", {{name: tls, secret: {{secretName: {secret}}} }}")}}]
            """;
    }
}
