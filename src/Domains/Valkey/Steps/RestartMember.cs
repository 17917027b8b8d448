using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record RestartMember(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(
            before,
            Index,
            $"restart {before.Names.GetMember(Index)} {DescribeReason(before.Slots[Index], before.Record!)}"
        ) with
        {
            Risk = RiskClass.Availability,
            IsDisruptive = before.Record!.Operation is not Operation.Bootstrap && !before.Slots[Index].IsOutOfService,
        };

        description = before.Record switch
        {
            _ when before.MayLoseDataInRestart(before.Slots[Index]) => description with
            {
                Risk = RiskClass.Data,
                Undo = null,
                ClientImpact = before.Record is { Size: 1, Spec.Storage: MemberStorage.Ephemeral }
                    ? "all keys are lost"
                    : "all keys may be lost",
            },
            _ when before.IsLastLink(before.Slots[Index]) => description with
            {
                Risk = RiskClass.Outage,
                ClientImpact = "writes fail until a replica has synchronized",
            },
            var record when Index != record.Primary || record.Operation is Operation.Bootstrap => description,
            _ => description with { Risk = RiskClass.Outage, ClientImpact = "no service until the member has loaded its data" },
        };
        return before.MayBePrimary(before.Slots[Index])
            ? AddPrimaryRisks(description, before, before.Record.Spec.Version, before.Record.Settings)
            : description;
    }

    private static string DescribeReason(MemberLive member, ValkeyRecord record) =>
        member switch
        {
            _ when member.Server?.Version != record.Spec.Version => $"with {record.Spec.Version}",
            _ when member.Pod?.Hash != record.ComputeTemplateHash() => "to apply the new pod settings",
            { Pod.IsRestartDue: true } => "as requested",
            { Pod.ForgetsUsers: true } when record.Spec.Users is not null => "so that it keeps its users in a restart",
            _ => "to restore its pod",
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.Apply(ObjectId.ForMember(Index)), new Write.DeletePod(Index)];
}
