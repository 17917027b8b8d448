namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>
/// Enables or disables the fence. A fenced primary rejects writes while it has no replica, so detaching all replicas stops even an
/// unreachable primary.
/// </summary>
internal sealed record SetFence(bool IsFenced) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(
            liveBefore,
            memberIndex: null,
            IsFenced ? "require a connected replica for writes" : "allow writes without a connected replica"
        );

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var recordWrite = new Write.Store(live.Record! with { IsFenced = IsFenced });
        var serverWrites = live
            .Members.Where(member => member.Server is { IsLoading: false })
            .Where(member => IsFenced || member.Server!.IsFenced)
            .OrderByDescending(member => member == live.Primary)
            .Select(member => new ValkeyWrite.SetFence(member.Index, IsFenced));

        // The record never claims a fence that a member lacks.
        return IsFenced ? [.. serverWrites, recordWrite] : [recordWrite, .. serverWrites];
    }
}
