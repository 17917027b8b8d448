using GitOpsOperator.TestKit.Servers;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Compares the rendered objects, including the hashes that identify outdated pods, with golden files. If a golden file changes, the
/// affected pods restart at the first manifest change after an operator upgrade.
/// </summary>
public sealed class PodGoldenTests
{
    private static readonly GoldenPods Golden = new("Prometheus");

    public static TheoryData<string> Cases => Golden.Cases;

    [Theory]
    [MemberData(nameof(Cases))]
    public void StatefulSet_matches_the_golden_file(string name)
    {
        var desired = Read(name);

        Golden.AssertMatches($"{name}.json", PrometheusRendering.RenderStatefulSet(desired, 0, desired.Replicas));
    }

    [Fact]
    public void Second_shard_with_job_Secrets_and_alternative_names_matches_the_golden_file()
    {
        var desired = Read("every-pod-field") with { Layout = new(2, 2) { UsesSeparateFileNames = true } };

        Golden.AssertMatches("every-pod-field.shard-1.json", PrometheusRendering.RenderStatefulSet(desired, 1, desired.Replicas));
    }

    [Theory]
    [InlineData("plain")]
    [InlineData("agent")]
    [InlineData("every-pod-field")]
    public void Other_objects_and_hashes_match_the_golden_file(string name)
    {
        var desired = Read(name);
        var shard = desired.Shards - 1;

        Golden.AssertMatches(
            $"{name}.objects.golden",
            new
            {
                DesiredHash = Hashes.Desired(desired),
                StatefulSetHash = Hashes.StatefulSet(desired, shard),
                TemplateHash = Hashes.Template(desired, shard),
                ServiceHash = Hashes.Service(desired, null),
                DisruptionBudgetHash = Hashes.DisruptionBudget(desired, shard),
                Service = PrometheusRendering.RenderGoverningService(desired, null),
                DisruptionBudget = PrometheusRendering.RenderDisruptionBudget(desired, shard),
                ConfirmedMetadata = PrometheusRendering
                    .RenderConfirmedFilesSecret(desired, Nothing(desired) with { ReachedHash = "reached" })
                    .Metadata,
            }
        );
    }

    [Fact]
    public void Pod_differs_from_that_of_prometheus_operator_only_as_intended() =>
        UpstreamPod.AssertOnlyIntendedDifferences(
            Golden.ReadManifest("upstream/plain"),
            PrometheusRendering.RenderStatefulSet(Read("plain"), 0, 1).Spec.Template
        );

    private static PrometheusDesired Read(string name) => Of(("clusters/main.yaml", Golden.ReadManifest(name)));
}
