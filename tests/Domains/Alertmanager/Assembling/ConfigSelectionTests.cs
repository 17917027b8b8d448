using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>
/// A namespace-scoped operator cannot read namespace labels. It can match only the name label, which every namespace has.
/// </summary>
public sealed class ConfigSelectionTests
{
    [Theory]
    [InlineData("{matchLabels: {kubernetes.io/metadata.name: pay}}", true, false)]
    [InlineData("{matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [pay, shop]}]}", true, false)]
    [InlineData("{matchLabels: {kubernetes.io/metadata.name: shop}}", false, false)]
    [InlineData("{matchLabels: {team: pay}}", false, true)]
    [InlineData("{matchExpressions: [{key: team, operator: DoesNotExist}]}", false, true)]
    public async Task Namespace_selector_matches_by_name_when_namespace_labels_are_unavailable(string selector, bool isIn, bool isReported)
    {
        var desired = Desired(
            $"alertmanagerConfigSelector: {{}}\nalertmanagerConfigNamespaceSelector: {selector}",
            Config("pay", "team", "route: {receiver: web}\nreceivers: [{name: web}]")
        );

        var rendered = await RenderAsync(desired, cluster: new SomeNamespaces());

        Assert.Equal(isIn, Assert.Single(rendered.Selection).IsIncluded);
        Assert.Equal(isIn, rendered.Files!.Text.Contains("pay/team/web", StringComparison.Ordinal));
        Assert.Equal(isReported, rendered.Notes.Any(note => note.Contains("namespace labels", StringComparison.Ordinal)));
    }

    /// <summary>An Alertmanager receives the receiver tokens of every AlertmanagerConfig that it selects.</summary>
    [Theory]
    [InlineData("*", true)]
    [InlineData("monitoring", false)]
    public async Task Cluster_config_is_selected_only_from_namespaces_that_the_repository_may_use(string allowed, bool isIn)
    {
        var inCluster = Desired("", Config("pay", "team", "route: {receiver: web}\nreceivers: [{name: web}]")).Manifest.Configs;
        var desired = Desired("alertmanagerConfigSelector: {}\nalertmanagerConfigNamespaceSelector: {}");
        desired = desired with { Manifest = desired.Manifest with { Policy = new() { Namespaces = [allowed] } } };

        var rendered = await RenderAsync(desired, cluster: new InCluster([.. inCluster]));

        Assert.Equal(isIn, rendered.Files!.Text.Contains("pay/team/web", StringComparison.Ordinal));
    }

    private sealed class InCluster(ImmutableArray<ClusterManifest> objects) : ISelectableObjects
    {
        public bool WatchesObjects => true;

        public SelectableObjects Current => SelectableObjects.None with { Objects = objects };
    }

    private sealed class SomeNamespaces : ISelectableObjects
    {
        public bool WatchesObjects => false;

        public bool KnowsNamespaces => false;

        public SelectableObjects Current => SelectableObjects.None;
    }
}
