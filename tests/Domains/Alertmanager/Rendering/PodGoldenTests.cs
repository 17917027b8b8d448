using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Rendering;

/// <summary>
/// Compares the rendered objects, including the hashes that identify outdated pods, with golden files. If a golden file changes, the
/// affected pods restart at the first manifest change after an operator upgrade.
/// </summary>
public sealed class PodGoldenTests
{
    private static readonly GoldenPods Golden = new("Alertmanager");

    public static TheoryData<string> Cases => Golden.Cases;

    [Theory]
    [MemberData(nameof(Cases))]
    public void StatefulSet_matches_the_golden_file(string name)
    {
        var desired = Read(name);

        Golden.AssertMatches($"{name}.json", AlertmanagerRendering.RenderStatefulSet(desired, desired.Replicas));
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("every-pod-field")]
    public void Other_objects_and_hashes_match_the_golden_file(string name)
    {
        var desired = Read(name);
        var hashes = AlertmanagerHashes.Rendered;
        var live = new AlertmanagerLive { Cluster = desired.Cluster, ReachedHash = "reached" };

        Golden.AssertMatches(
            $"{name}.objects.golden",
            new
            {
                DesiredHash = hashes.Desired(desired),
                StatefulSetHash = hashes.StatefulSet(desired, 0),
                TemplateHash = hashes.Template(desired, 0),
                ServiceHash = hashes.Service(desired, null),
                DisruptionBudgetHash = hashes.DisruptionBudget(desired, 0),
                Service = AlertmanagerRendering.RenderGoverningService(desired, null),
                DisruptionBudget = AlertmanagerRendering.RenderDisruptionBudget(desired),
                ConfirmedMetadata = AlertmanagerRendering.RenderConfirmedSecret(desired, live).Metadata,
            }
        );
    }

    [Fact]
    public void Pod_differs_from_that_of_prometheus_operator_only_as_intended() =>
        UpstreamPod.AssertOnlyIntendedDifferences(
            Golden.ReadManifest("upstream/plain"),
            AlertmanagerRendering.RenderStatefulSet(Read("plain"), 2).Spec.Template
        );

    private static AlertmanagerDesired Read(string name)
    {
        var state = AlertmanagerTestStates.Read(Golden.ReadManifest(name));
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        var document = Assert.IsType<AlertmanagerManifest>(Assert.Single(state.Manifests));
        return new(document.Key, new OwnerId("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct);
    }
}
