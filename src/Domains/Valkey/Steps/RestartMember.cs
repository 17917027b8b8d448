namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record RestartMember(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var (member, record) = (liveBefore.Slots[Index], liveBefore.Record!);
        var sentence = $"restart {liveBefore.Names.GetMember(Index)} {DescribeReason(member, record)}";
        var description = DescribeHarmless(liveBefore, Index, sentence) with
        {
            Risk = RiskClass.Availability,
            IsDisruptive = record.Operation is not Operation.Bootstrap && !member.IsOutOfService,
        };
        description = AddClientImpact(description, liveBefore, record);
        return liveBefore.MayBePrimary(member)
            ? AddPrimaryRisks(description, liveBefore, record.Spec.Version, record.Settings)
            : description;
    }

    private StepDescription AddClientImpact(StepDescription description, ValkeyLive live, ValkeyRecord record)
    {
        var member = live.Slots[Index];
        if (live.MayLoseDataInRestart(member))
        {
            var isLossCertain = record is { Size: 1, Spec.Storage: MemberStorage.Ephemeral };
            var impact = isLossCertain ? "all keys are lost" : "all keys may be lost";
            return description with { Risk = RiskClass.Data, Undo = null, ClientImpact = impact };
        }

        if (live.IsLastSynchronizedReplica(member))
        {
            return description with { Risk = RiskClass.Outage, ClientImpact = "writes fail until a replica has synchronized" };
        }

        var isServingPrimary = Index == record.Primary && record.Operation is not Operation.Bootstrap;
        if (isServingPrimary)
        {
            return description with { Risk = RiskClass.Outage, ClientImpact = "reads and writes fail until the primary has restarted" };
        }

        return description;
    }

    private static string DescribeReason(MemberLive member, ValkeyRecord record) =>
        member switch
        {
            _ when member.Server?.Version != record.Spec.Version => $"with {record.Spec.Version}",
            _ when member.Pod?.Hash != record.ComputeTemplateHash() => "to apply the new pod settings",
            { Pod.IsRestartDue: true } => "as requested",
            { Pod: { } pod } when pod.WouldLoseUsers(record.Spec) => "so that it keeps its users in a restart",
            _ => "to restore its pod",
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var (statefulSet, pod) = (ObjectId.ForMember(Index), live.Slots[Index].Pod!);
        return
        [
            new Write.Apply(statefulSet),
            new Write.DeletePod(Index, live.Names.GetPod(Index), pod.Uid, statefulSet, Evicts: pod.IsReady),
        ];
    }
}
