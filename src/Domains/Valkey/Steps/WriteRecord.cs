using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record WriteRecord(ValkeyRecord Record, string Reason) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, $"update the operator's record: {Reason}", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Store(Record)];
}
