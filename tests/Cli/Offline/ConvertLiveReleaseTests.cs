using System.IO.Compression;
using System.Text;
using System.Text.Json;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.Cli.Tests.Offline.StackSample;

namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>Tests <c>convert --release</c> against an API server that has only some of the CRDs.</summary>
[Tier(Tier.Test)]
public sealed class ConvertLiveReleaseTests : IDisposable
{
    private readonly StackSample _sample = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _sample.Dispose();

    [Fact]
    public async Task Installed_release_gives_the_same_files_as_its_rendered_manifests()
    {
        var release = OperatorDeployment() + Alertmanager() + Prometheus();
        await using var world = await InstallAsync(release);
        await _sample.ConvertAsync(release);

        // The command fails if a file would change.
        var (code, _, _) = await ConvertAsync(world);

        Assert.Equal(ExitCode.Success, code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Server_outside_the_release_keeps_the_other_operator_unless_it_is_paused(bool isPaused)
    {
        var other = Server("Prometheus", "team", isPaused ? "paused: true" : "")
            .Replace("release: obs", "team: a", StringComparison.Ordinal);
        await using var world = await InstallAsync(OperatorDeployment() + Prometheus() + other);

        var (_, _, error) = await ConvertAsync(world);

        Assert.Equal(isPaused, _sample.Read(StackValues)["prometheusOperator"] is not null);
        Assert.Equal(!isPaused, error.Contains("Prometheus metrics/team", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("--cluster.listen-address=", true)]
    [InlineData("--cluster.listen-address=:9094", false)]
    public async Task Discard_silences_approves_only_a_replica_without_gossip(string argument, bool isApproved)
    {
        var set = OperatorDeployment($"'{argument}'")
            .Replace("Deployment", "StatefulSet", StringComparison.Ordinal)
            .Replace("obs-operator", "alertmanager-obs-alertmanager", StringComparison.Ordinal);
        await using var world = await InstallAsync(Alertmanager("replicas: 1") + set);

        var (code, _, _) = await ConvertAsync(world, "--discard-silences");

        Assert.Equal(ExitCode.Success, code);
        Assert.Equal(isApproved, _sample.Read(AlertmanagerFile)["metadata"]!["annotations"]?["gitops-operator.dev/approve"] is not null);
    }

    [Fact]
    public async Task Parent_chart_is_detected_from_the_record_of_Helm()
    {
        await using var world = await InstallAsync(OperatorDeployment() + Prometheus());
        using var record = new MemoryStream();
        await using (var gzip = new GZipStream(record, CompressionMode.Compress))
        {
            var release = new { manifest = "---\n# Source: base/charts/stack/templates/prometheus/prometheus.yaml\n" };
            await JsonSerializer.SerializeAsync(gzip, release, cancellationToken: Token);
        }

        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var labels = new Dictionary<string, string>
        {
            ["owner"] = "helm",
            ["name"] = "obs",
            ["status"] = "deployed",
        };
        var data = new Dictionary<string, byte[]> { ["release"] = Encoding.ASCII.GetBytes(Convert.ToBase64String(record.ToArray())) };
        await client.CoreV1.CreateNamespacedSecretAsync(
            new()
            {
                Metadata = new() { Name = "sh.helm.release.v1.obs.v1", Labels = labels },
                Data = data,
            },
            "metrics",
            cancellationToken: Token
        );

        await ConvertAsync(world);

        Assert.NotNull(_sample.Read(StackValues)["stack"]);
    }

    [Fact]
    public async Task Operator_chart_accepts_the_values_and_grants_access_to_the_existing_kubelet_Service()
    {
        await _sample.ConvertAsync(
            OperatorDeployment() + Alertmanager() + Prometheus(),
            "--repository",
            "https://git.example.org/platform.git"
        );

        var chart = GitOpsOperator.TestKit.Checkout.File("deploy", "chart");
        var rendered = await Helm.RunAsync(Token, "template", "gitops-operator", chart, "--values", _sample.GetPath(OperatorValues));

        Assert.Contains("obs-kubelet", Manifests.Text(Manifests.Read(rendered)["Role kube-system/gitops-operator-kubelet-service"]));
    }

    private Task<(ExitCode Code, string Output, string Error)> ConvertAsync(OperatorWorld world, params string[] options) =>
        _sample.ConvertAsync(null, ["--release", "metrics/obs", "--kubeconfig", world.Kubeconfig, .. options]);

    private static async Task<OperatorWorld> InstallAsync(string release)
    {
        var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = "metrics" } }, cancellationToken: Token);
        foreach (var definition in new[] { MonitoringCrds.Of("Prometheus", "prometheuses"), MonitoringCrds.Of("Alertmanager") })
        {
            await client.CustomObjects.CreateClusterCustomObjectAsync(
                definition,
                "apiextensions.k8s.io",
                "v1",
                "customresourcedefinitions",
                cancellationToken: Token
            );
        }

        foreach (var item in Manifests.Read(release).Values)
        {
            item["metadata"]!["annotations"] = new JsonObject { ["meta.helm.sh/release-namespace"] = "metrics" };
            var kind = $"{item["kind"]}".ToLowerInvariant();
            await client.CustomObjects.CreateNamespacedCustomObjectAsync(
                JsonSerializer.SerializeToElement(item),
                $"{item["apiVersion"]}".Split('/')[0],
                "v1",
                "metrics",
                kind == "prometheus" ? "prometheuses" : $"{kind}s",
                cancellationToken: Token
            );
        }

        return world;
    }
}
