using GitOpsOperator.Operator.Hosting;
using k8s.KubeConfigModels;

namespace GitOpsOperator.Operator.Tests.Hosting;

/// <summary>Multiple files in KUBECONFIG are merged in the same way as in kubectl.</summary>
public sealed class UserKubeconfigTests
{
    [Fact]
    public void Merge_keeps_the_first_duplicate_entry_and_resolves_paths_per_file()
    {
        var merged = UserKubeconfig.Merge([
            File(
                "/one/config",
                context: "",
                new Cluster
                {
                    Name = "a",
                    ClusterEndpoint = new() { Server = "https://127.0.0.1:1" },
                }
            ),
            File(
                "/two/config",
                context: "b",
                new Cluster
                {
                    Name = "a",
                    ClusterEndpoint = new() { Server = "https://127.0.0.1:2" },
                },
                new Cluster
                {
                    Name = "b",
                    ClusterEndpoint = new() { Server = "https://127.0.0.1:3", CertificateAuthority = "ca.pem" },
                }
            ),
        ]);

        Assert.Equal("b", merged.CurrentContext);
        Assert.Equal(
            [("a", "https://127.0.0.1:1", null), ("b", "https://127.0.0.1:3", "/two/ca.pem")],
            merged.Clusters.Select(cluster =>
                (cluster.Name, cluster.ClusterEndpoint.Server, (string?)cluster.ClusterEndpoint.CertificateAuthority)
            )
        );
        Assert.Equal(["b"], merged.Contexts.Select(context => context.Name));
    }

    private static K8SConfiguration File(string name, string context, params Cluster[] clusters) =>
        new()
        {
            FileName = name,
            CurrentContext = context,
            Clusters = clusters,
            Contexts = context.Length == 0 ? [] : [new Context { Name = context }],
        };
}
