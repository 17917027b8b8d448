using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.OperatorKit.Applied;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Operator.Tests.Applied;

public sealed class AppliedSettingsTests
{
    [Fact]
    public void Configuration_needs_a_repository_or_applied_objects()
    {
        var configuration = new OperatorConfiguration();
        Assert.Contains("appliedObjects.enabled", Assert.Single(ConfigurationValidation.Validate(configuration)), StringComparison.Ordinal);
        Assert.Empty(configuration.AppliedKinds);

        configuration.AppliedObjects.Enabled = true;
        GetPrometheusOptions(configuration).Enabled = true;

        Assert.Empty(ConfigurationValidation.Validate(configuration));
        Assert.Equal("EtcdCluster", Assert.Single(configuration.AppliedKinds).Name);
    }

    [Theory]
    [InlineData("ServiceMonitor", "unknown kind 'ServiceMonitor'")]
    [InlineData("Prometheus", "Set prometheus.objectsFromCluster: true")]
    public void Kind_that_cannot_work_is_rejected(string kind, string error)
    {
        var configuration = new OperatorConfiguration
        {
            AppliedObjects = new() { Enabled = true, Kinds = [kind] },
        };
        GetPrometheusOptions(configuration).Enabled = true;

        Assert.Contains(error, Assert.Single(ConfigurationValidation.Validate(configuration)), StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Impersonated_account_limits_what_an_object_creates()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.KubectlAsync("create", "serviceaccount", "deployer");
        await world.StartAsync(configure: configuration => configuration.AppliedObjects.Impersonate = "default/deployer");

        await world.ApplyAsync("carts");

        await world.WaitForConditionAsync("carts", "Ready", "False", "default:deployer");
        Assert.Null(await world.FindWorkloadAsync("carts"));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Only_a_Prometheus_that_names_this_controller_is_served()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.KubectlAsync("apply", "-f", world.Git.Write("crd.json", $"{MonitoringCrds.Of("Prometheus", "prometheuses")}"));
        await world.StartAsync(configure: configuration =>
        {
            configuration.AppliedObjects.Kinds = ["Prometheus"];
            GetPrometheusOptions(configuration).Enabled = GetPrometheusOptions(configuration).ObjectsFromCluster = true;
        });

        await ApplyAsync("theirs", "");
        await ApplyAsync("ours", "operator.prometheus.io/controller-id: gitops-operator");

        await OperatorWorld.UntilAsync(
            async () => (await ReadStatusAsync("ours")).Contains("Reconciling", StringComparison.Ordinal),
            "it has a status"
        );
        Assert.Equal(["ours"], world.State.Clusters.All.Select(report => report.Cluster.Name));
        Assert.Empty(await ReadStatusAsync("theirs"));

        Task ApplyAsync(string name, string annotation) =>
            world.KubectlAsync(
                "apply",
                "-f",
                world.Git.Write(
                    "prometheus.yaml",
                    "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\n"
                        + $"metadata: {{name: {name}, annotations: {{{annotation}}}}}\nspec: {{}}\n"
                )
            );

        Task<string> ReadStatusAsync(string name) => world.KubectlAsync("get", $"prometheus/{name}", "-o", "jsonpath={.status}");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Suspended_cluster_is_ready_only_while_no_other_change_waits()
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync();
        await world.CreateClusterAsync("carts");

        await world.ApplyAsync("carts", $"{AppliedWorld.Spec}, suspend: true");
        await world.WaitForConditionAsync("carts", "Ready", "True", "Suspended");

        await world.ApplyAsync("carts", $"{AppliedWorld.Spec}, suspend: true, keepHistory: true");
        await world.WaitForConditionAsync("carts", "Stalled", "True", "Resume the cluster");
    }

    [Theory]
    [InlineData("argocd-controller", "")]
    [InlineData("helm-controller", ", labels: {helm.toolkit.fluxcd.io/name: shop}")]
    [Tier(Tier.Long)]
    public async Task Delivered_object_without_a_manifest_is_stalled_only_after_a_poll_if_the_feature_is_disabled(string tool, string marks)
    {
        await using var world = await AppliedWorld.CreateAsync();
        await world.StartAsync(withGit: true, configuration =>
            (configuration.AppliedObjects.Enabled, configuration.Repositories[0].Interval) = (false, TimeSpan.FromHours(1))
        );

        await world.ApplyAsync("carts", metadata: marks, manager: tool);
        await world.WaitForConditionAsync("carts", "Ready", "False", "not enabled");
        Assert.DoesNotContain("Stalled", $"{(await world.ReadAsync("carts")).Status}", StringComparison.Ordinal);
        await world.EvaluateAsync();

        await world.WaitForConditionAsync("carts", "Stalled", "True", "commit a manifest");
    }

    private static PrometheusOptions GetPrometheusOptions(OperatorConfiguration configuration) =>
        configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
}
