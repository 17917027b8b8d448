using GitOpsOperator.Specs;
using static GitOpsOperator.Reconcile.Tests.Plans.SamplePlans;

namespace GitOpsOperator.Reconcile.Tests.Reviews;

public sealed class ExistingBlockerTests
{
    private static readonly FieldChange Relabel = ChangeAnnotation(MetadataList.Labels);

    private static readonly PlanForecast RefusedRepair = StopAt(new(ReconcileBlockers.WriteRefused, "team is required", "Add it")) with
    {
        RefusalKeys = ["Service/orders"],
    };

    [Theory]
    [InlineData(MetadataList.Labels, true), InlineData(MetadataList.Annotations, true)]
    [InlineData(ClusterManifest.RestartAnnotation, false)]
    public void Object_metadata_passes_while_a_member_is_down(string annotation, bool passes) =>
        Assert.Equal(passes, ExistingBlocker.IsUnrelated(StopAt(Wait), StopAt(Wait), [ChangeAnnotation(annotation)]));

    [Fact]
    public void Label_that_unblocks_a_repair_passes_unless_something_else_is_held()
    {
        Assert.True(ExistingBlocker.IsUnrelated(StopAt(Wait), RefusedRepair, [Relabel]));
        Assert.False(ExistingBlocker.IsUnrelated(StopAt(Wait), RefusedRepair, [Relabel, new("spec.size", "3", "5")]));
        Assert.False(ExistingBlocker.IsUnrelated(StopAt(Wait) with { RefusalKeys = ["Secret/orders"] }, RefusedRepair, [Relabel]));
        Assert.False(ExistingBlocker.IsUnrelated(StopAt(Approval), RefusedRepair, [Relabel]));
        Assert.False(ExistingBlocker.IsUnrelated(RefusedRepair, StopAt(Wait), [Relabel]));
    }

    [Theory]
    [InlineData(true, ReviewVerdict.Safe, "Plan: only bookkeeping. An existing blocker remains.")]
    [InlineData(false, ReviewVerdict.NothingToDo, "No changes. An existing blocker remains.")]
    public void Label_update_of_a_blocked_cluster_is_a_change(bool updatesMetadata, ReviewVerdict verdict, string summary)
    {
        var plan = StopAt(Wait) with { Steps = [], StopsAtExistingBlocker = true, UpdatesMetadata = updatesMetadata };

        Assert.Equal(verdict, VerdictRules.Decide(new ClusterReview(Cluster, ManifestChangeKind.Changed, [], plan)));
        Assert.Equal(summary, PlanText.FormatSummary(plan));
    }

    private static FieldChange ChangeAnnotation(string name) => new($"metadata.annotations.{name}", "team=shop", "team=web");
}
