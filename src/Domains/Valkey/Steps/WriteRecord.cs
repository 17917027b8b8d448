using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record WriteRecord(ValkeyRecord Record, string Reason) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, $"update the operator's record: {Reason}", isMinor: true);

    /// <summary>Returns true if the step accepts other pods or another size, which need their own maintenance window.</summary>
    public bool EndsRollout(ValkeyLive before) =>
        before.Record is { } previous
        && (
            previous.Spec.Size != Record.Spec.Size
            || ObjectId.ForMember(0).ComputeHash(previous) != ObjectId.ForMember(0).ComputeHash(Record)
        );

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Store(Record)];
}
