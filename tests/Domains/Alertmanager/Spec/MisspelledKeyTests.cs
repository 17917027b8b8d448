using System.Text.Json;
using GitOpsOperator.Monitoring.Upstream;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

public sealed class MisspelledKeyTests
{
    private readonly UnknownFieldGuard _guard = new(AlertmanagerKind.Instance);

    [Theory]
    [InlineData("alertmanagerConfigSelector: {}", "configSelector: {}", "spec.alertmanagerConfigSelector")]
    [InlineData("retention: 200h\npaused: false", "retension: 200h\npaused: false", "spec.retention")]
    [InlineData("resources: {limits: {cpu: 0.5}}", "resources: {limit: {cpu: 0.5}}", "spec.resources.limits")]
    [InlineData("resources: {limits: {cpu: 1}}", "resources:\nlimits: {cpu: 1}", "spec.resources")]
    [InlineData("tolerations: [{key: a, value: b}]", "tolerations: [{key: a, valeu: b}]", "spec.tolerations[0].value")]
    public void Server_keeps_its_spec_until_the_removal_is_approved(string before, string after, string removed)
    {
        var desired = Desired(after);

        var held = _guard.ChooseSpec(desired, () => Store(before));

        Assert.Equal(Desired(before).Spec, held.Spec);
        Assert.Contains($"removes {removed} and", held.SpecRejection!.Reason);
        Assert.Same(held, _guard.ChooseSpec(desired, () => Store(before)));
        var approved = Approving(desired, held.SpecRejection);
        Assert.Same(approved, _guard.ChooseSpec(approved, () => Store(before)));
    }

    [Theory]
    [InlineData("retention: 200h", "retention: 300h\nnewerField: true")]
    [InlineData("secrets: [a]", "secrets: [b, a]\nnewerField: true")]
    [InlineData("retention: 200h\nnewerField: true", "newerField: true")]
    [InlineData("retention: 200h", "")]
    public void Unknown_field_or_removal_alone_needs_no_approval(string before, string after)
    {
        var desired = Desired(after);

        Assert.Same(desired, _guard.ChooseSpec(desired, () => Store(before)));
    }

    [Theory]
    [InlineData("routes: [{matcher: []}]", 0)]
    [InlineData("newerField: true", 1)]
    public void Resource_in_the_cluster_is_invalid_only_if_no_CRD_has_checked_its_unknown_key(string fields, int validCount)
    {
        var text = Config("shop", "team", $"route: {{receiver: a, {fields}}}\nreceivers: [{{name: a}}]");

        var state = new ManifestReader([AlertmanagerConfigKind.InCluster]).Read([new("a.yaml", "", Encoding.UTF8.GetBytes(text))]);

        Assert.Equal(validCount, state.Resources.Length);
    }

    private static StoredManifest? Store(string spec)
    {
        var desired = Desired(spec);
        return JsonSerializer.Deserialize<StoredManifest>(
            StoredManifest.Create(desired.Kind, desired.Source, desired.Spec, desired.Commit).Write()
        );
    }
}
