namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyObject(ObjectId Id) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(liveBefore, memberIndex: null, $"apply {Id.GetTarget(liveBefore.Names)}", isMinor: true);
        var spec = liveBefore.Record!.Spec;
        switch (Id.Type)
        {
            case ObjectType.StatefulSet when UpgradesPrimaryPermanently(liveBefore):
                return description with
                {
                    Sentence = $"{description.Sentence}, which upgrades the primary to {spec.Version}",
                    IsMinor = false,
                    PermanentLoss = DescribeUpgradeLoss(spec.Version),
                    Undo = null,
                };
            case ObjectType.Certificate:
                return description with { Sentence = $"store a new certificate in Secret {liveBefore.Names.Certificate}", IsMinor = false };
            case ObjectType.ClientService
            or ObjectType.AdditionalService
            or ObjectType.ReplicaService when liveBefore.Primary.Pod is { Tls: TlsMode.Allowed } && spec.TlsMode != TlsMode.Allowed:
                var closedPort = spec.Tls is null ? ValkeyNames.TlsPort : ValkeyNames.Port;
                return AddCutOffRisk(description, safeCondition: $"they no longer use port {closedPort}");
            case ObjectType.ClientService when liveBefore.Routed is not null && spec.ClientService is { HasNodePorts: true } service:
                return description with { Sentence = $"{description.Sentence} (type {service.Type})", IsMinor = false };
            case ObjectType.AdditionalService or ObjectType.ReplicaService when !liveBefore.Objects.ContainsKey(Id):
                return description with { IsMinor = false };
            case ObjectType.NetworkPolicy when liveBefore.Routed is not null && spec.Clients is not null:
                return AddCutOffRisk(description, safeCondition: "networkPolicy.clients lists them");
            default:
                return description;
        }
    }

    private bool UpgradesPrimaryPermanently(ValkeyLive live)
    {
        var member = live.Slots[Id.Index];
        var needsNewPod = member.Pod is null or { IsTerminating: true };
        return live.MayBePrimary(member) && needsNewPod && live.Record!.IsPermanentUpgrade(live.Record.Spec.Version);
    }

    private static StepDescription AddCutOffRisk(StepDescription description, string safeCondition) =>
        description with
        {
            IsMinor = false,
            Risk = RiskClass.Availability,
            ClientImpact = ClientImpact.NoneIf(safeCondition),
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Apply(Id)];

    public override string FindTarget(ValkeyLive live) => Id.GetTarget(live.Names);
}
