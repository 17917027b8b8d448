using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

/// <summary>
/// Lists working manifests that an earlier release accepted. Later releases may warn about these manifests, but rejecting one would leave
/// its Alertmanager unmanaged. Add cases, but never remove any.
/// </summary>
public sealed class ReleasedManifestTests
{
    [Theory]
    [InlineData("main", "enableFeatures: ['classic-mode,auto-gomemlimit']")]
    [InlineData("main", "enableFeatures: [of-a-build-of-ours]")]
    [InlineData("main", "additionalArgs: [{name: hidden.flag, value: a}]")]
    [InlineData("main", "additionalArgs: [{name: cluster.probe-timeout=1s}]")]
    [InlineData("main", "podMetadata: {annotations: {Example.COM/team: a}}")]
    [InlineData("main", "listenLocal: true\n  portName: a-name-that-is-long")]
    [InlineData("a-very-long-name-of-an-alertmanager-here", "replicas: 1")]
    public void Manifest_accepted_by_an_earlier_release_is_still_accepted(string name, string spec) =>
        Assert.DoesNotContain(
            Read($"apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {{name: {name}}}\nspec:\n  {spec}").Findings,
            finding => finding.Severity == FindingSeverity.Error
        );
}
