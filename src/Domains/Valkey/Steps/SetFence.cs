using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>A fenced primary rejects writes while it has no replica, so detaching all replicas stops even an unreachable primary.</summary>
internal sealed record SetFence(bool IsFenced) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, IsFenced ? "require a connected replica for writes" : "allow writes without a connected replica");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        // The record never claims a fence that a member lacks.
        var record = new Write.Store(live.Record! with { IsFenced = IsFenced });
        var members = live
            .Members.Where(member => member.Server is { IsLoading: false } server && (IsFenced || server.IsFenced))
            .OrderBy(member => member != live.Primary)
            .Select(member => new Write.SetFence(member.Index, IsFenced));
        return IsFenced ? [.. members, record] : [record, .. members];
    }
}
