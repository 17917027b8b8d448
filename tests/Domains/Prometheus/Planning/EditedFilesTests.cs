using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Drifts;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests manual edits of the published files that leave the embedded digest unchanged.</summary>
public sealed class EditedFilesTests
{
    [Theory]
    [InlineData("Secret/prometheus-main")]
    [InlineData("ConfigMap/prometheus-main-rulefiles-0")]
    public async Task Reverting_edited_files_reloads_every_replica(string target)
    {
        var desired = Desired("replicas: 2\nruleSelector: {}");
        var edited = new DriftFact(target, "data", DriftClass.Drift, "written", "edited", null, Reverts: true, "reverted");

        var (end, steps) = Walk(desired, await RunningAsync(desired) with { Drifts = [edited] });

        Assert.Equal(
            [typeof(RevertDrift), typeof(ServerStep.Reload), typeof(ServerStep.Reload)],
            steps.Select(step => StepKind.Unwrap(step).GetType())
        );
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
    }

    /// <summary>
    /// The edit was undone, so the Kubernetes objects show no drift. Only the files that the process reports reveal the edit.
    /// </summary>
    [Fact]
    public async Task Files_are_republished_if_a_replica_has_loaded_an_edit_that_was_later_undone()
    {
        var desired = Desired("replicas: 2\nruleSelector: {}");
        var running = (await RunningAsync(desired)).With(0, 0, Showing("as written")).With(0, 1, Showing("as written"));
        var (known, first) = Walk(desired, running);
        Assert.IsType<ServerStep.Confirm>(Assert.Single(first));
        Assert.Equal(["prometheus-main-0", "prometheus-main-1"], known.ReportedDigests.Keys);

        var (end, steps) = Walk(desired, known.With(0, 1, Showing("an edit")));

        Assert.Equal(PublishReason.EditLoaded, Assert.IsType<ServerStep.Publish>(steps[0]).Reason);
        Assert.Equal(2, steps.Count(step => step is ServerStep.Reload));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));

        // A different Prometheus release reports the same files in a different format.
        var other = known.With(0, 1, replica =>
            replica with
            {
                Server = replica.GetProcess()! with { Version = "3.99.0", ReportedDigest = "other words" },
            }
        );
        Assert.DoesNotContain(Walk(desired, other).Steps, step => step is ServerStep.Publish);
    }

    [Fact]
    public async Task Republished_files_differ_only_by_a_generation_line()
    {
        var desired = Desired("ruleSelector: {}");
        var files = (await Nothing(desired).SeenByAsync(desired)).Rendered.Files!;

        var first = PrometheusRendering.RenderConfiguration(desired, files, 0);
        var again = PrometheusRendering.RenderConfiguration(desired, files, 0, "1a2b");
        Assert.Equal("- /etc/prometheus/rules/gitops-operator-generation-1a2b/*.yaml", Added(Text(first), Text(again)).Trim());
        Assert.DoesNotContain(PrometheusLimits.GenerationAnnotation, first.Metadata.Annotations.Keys);
        Assert.Equal("1a2b", again.Metadata.Annotations[PrometheusLimits.GenerationAnnotation]);

        const string marker = "gitops-operator-digest.yaml";
        Assert.Equal(
            $"{PrometheusMarkers.GenerationLabel}: \"1a2b\"",
            Added(
                    PrometheusRendering.RenderRules(desired, files, 0).Data[marker],
                    PrometheusRendering.RenderRules(desired, files, 0, "1a2b").Data[marker]
                )
                .Trim()
        );

        static string Text(k8s.Models.V1Secret secret) =>
            System.Text.Encoding.UTF8.GetString(secret.Data[PrometheusNames.ConfigurationKey]);

        static string Added(string before, string after) => Assert.Single(after.Split('\n').Except(before.Split('\n')));
    }

    private static Func<ReplicaLive, ReplicaLive> Showing(string words) =>
        replica => replica with { Server = replica.GetProcess()! with { ReportedDigest = words } };
}
