namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Adds a member to the Service for the replicas, or removes it.</summary>
internal sealed record RouteReads(int Index, bool IsIncluded) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(
            liveBefore,
            Index,
            $"{(IsIncluded ? "route" : "stop routing")} reads to {liveBefore.Names.GetMember(Index)}",
            isMinor: true
        );

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [CreateWrite(live)];

    /// <summary>Lists the writes that move the readers away from a member before it becomes the primary.</summary>
    /// <param name="isUrgent">True if writes are failing, so that neither a rejected label nor slow nodes may delay the promotion.</param>
    public static ImmutableArray<Write> ListWritesBeforePromotion(ValkeyLive live, int memberIndex, bool isUrgent)
    {
        if (live.Slots[memberIndex] is not { Pod.ServesReads: true, Server.IsPrimary: false })
        {
            return [];
        }

        var exclusion = new RouteReads(memberIndex, IsIncluded: false).CreateWrite(live);
        return
        [
            exclusion with
            {
                AwaitsNodes = !isUrgent,
                IsOptional = isUrgent,
            },
            new ValkeyWrite.Disconnect(memberIndex) { IsOptional = true },
        ];
    }

    private Write.SetRoleLabel CreateWrite(ValkeyLive live) =>
        new(Index, V1Pod.KubeKind, live.Names.GetPod(Index), IsIncluded ? ValkeyNames.ReplicaRole : null);
}
