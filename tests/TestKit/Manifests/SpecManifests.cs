using System.Security.Cryptography;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Sample manifests, and helpers that turn manifests into source files.</summary>
internal static class SpecManifests
{
    public const string Valid = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata:
          name: orders
          namespace: shop
          labels: {team: orders, "tier": "1"}
          annotations:
            example.com/owner: "the orders team"
        spec:
          size: 3
          version: 3.5.33
          image:
            repository: registry.example:5000/etcd
          storage:
            size: 8Gi
            storageClassName: fast
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {cpu: 2, memory: 5Gi}
          options: {autoCompaction: {mode: periodic, retention: 1h}}
          tls: {}
          suspend: false
        """;

    /// <summary>Returns the shortest manifest that causes no warning.</summary>
    public static string Minimal(string name) =>
        $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {name}
            spec:
              size: 3
              version: 3.5.33
              storage:
                size: 1Gi
              resources:
                requests:
                  memory: 512Mi
              options:
                autoCompaction:
                  mode: periodic
                  retention: 1h
              tls:
                clusterDomain: cluster.local

            """;

    public static SourceFile File(string path, string text) => File(path, Encoding.UTF8.GetBytes(text));

    public static SourceFile File(string path, byte[] content) => new(path, Convert.ToHexStringLower(SHA256.HashData(content)), content);

    public static DesiredState Read(string text) => Read(File("input.yaml", text));

    public static DesiredState Read(params SourceFile[] files) => new ManifestReader(ManifestKinds.All).Read(files);

    /// <summary>Returns the spec of a manifest, and asserts that the manifest is valid.</summary>
    public static EtcdSpec ParseSpec(string text)
    {
        var state = Read(text);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        return Assert.IsType<EtcdClusterManifest>(Assert.Single(state.Manifests)).Spec;
    }

    public static ClusterKey Etcd(string name, string namespaceName = "default") => new("etcd", namespaceName, name);
}
