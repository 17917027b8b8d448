using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>A repair, so it waits for no maintenance window.</summary>
internal sealed record FailOver(int Index) : ValkeyStep
{
    private Promote Promotion => new(Index, IsFailover: true);

    public override StepDescription Describe(ValkeyLive before) =>
        Promotion.Describe(before) with
        {
            Sentence = $"fail over from {before.Names.GetMember(before.Primary.Index)} to {before.Names.GetMember(Index)}",
        };

    /// <summary>The first write changes nothing. It fails before the record names a member that cannot store its role.</summary>
    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.SetFence(Index, live.Record!.IsFenced), .. Promotion.ListWrites(live)];
}
