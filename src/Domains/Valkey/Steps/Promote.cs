using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Starts a new cluster, completes an interrupted promotion, or undoes an interrupted switchover.</summary>
internal sealed record Promote(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, Index, $"make {before.Names.GetMember(Index)} the primary and route clients to it");
        if (before.Record!.Operation is Operation.Bootstrap { Import: { } source })
        {
            return description with { Undo = null, ClientImpact = $"later writes to {source} are not copied" };
        }

        return before is { HasPrimary: false, Record.Operation: null }
            ? description with
            {
                Warning = new("FailedOver", "all members have lost their data, so the cluster has started empty"),
            }
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var record = live.Record! with { Primary = Index, Operation = new Operation.Promotion(live.Slots[Index].Server!.RunId) };

        return
        [
            new Write.Store(record),
            new Write.SetRole(Index, null),
            new Write.Route(),
            new Write.Store(record with { Operation = null }),
            // Writes need a replica, and the next observation may wait for the failed primary. These come last, because they may fail.
            .. from member in live.Members
            where member.Index != Index && member.Server is { IsLoading: false }
            select new Write.SetRole(member.Index, Index),
        ];
    }
}
