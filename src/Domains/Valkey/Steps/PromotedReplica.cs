using GitOpsOperator.Reconcile.Members.Objects;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal static class PromotedReplica
{
    /// <summary>Lists the writes that move the readers away from a member before it becomes the primary.</summary>
    /// <param name="isUrgent">True if writes are failing, so that neither a rejected label nor slow nodes may delay the promotion.</param>
    public static ImmutableArray<Write> MoveReaders(ValkeyLive live, int memberIndex, bool isUrgent)
    {
        var exclusion = new RouteReads(memberIndex, live.Names.GetMember(memberIndex), IsIncluded: false).Label;
        return live.Slots[memberIndex] is { Pod.ServesReads: true, Server.IsPrimary: false }
            ?
            [
                exclusion with
                {
                    AwaitsNodes = !isUrgent,
                    IsOptional = isUrgent,
                },
                new ValkeyWrite.Disconnect(memberIndex) { IsOptional = true },
            ]
            : [];
    }
}
