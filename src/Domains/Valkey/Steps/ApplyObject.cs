using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyObject(ObjectId Id) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, null, $"apply {Id.GetTarget(before.Names)}", isMinor: true);
        var version = before.Record!.Spec.Version;
        if (
            Id.Type == ObjectType.StatefulSet
            && before.MayBePrimary(before.Slots[Id.Index])
            && before.Slots[Id.Index].Pod is not { IsTerminating: false }
            && before.Record.IsPermanentUpgrade(version)
        )
        {
            return description with
            {
                Sentence = $"{description.Sentence}, which upgrades the primary to {version}",
                IsMinor = false,
                Undo = null,
            };
        }

        if (Id.Type == ObjectType.Certificate)
        {
            return description with { Sentence = $"store a new certificate in Secret {before.Names.Certificate}", IsMinor = false };
        }

        if (
            Id.Type == ObjectType.ClientService
            && before.Primary.Pod is { Tls: TlsMode.Allowed }
            && before.Record.Spec.TlsMode != TlsMode.Allowed
        )
        {
            var closedPort = before.Record.Spec.Tls is null ? ValkeyNames.TlsPort : ValkeyNames.Port;
            return description with
            {
                IsMinor = false,
                Risk = RiskClass.Availability,
                ClientImpact = ClientImpact.NoneIf($"they no longer use port {closedPort}"),
            };
        }

        var restrictsClients = Id.Type == ObjectType.NetworkPolicy && before is { Routed: not null, Record.Spec.Clients: not null };
        return restrictsClients
            ? description with
            {
                IsMinor = false,
                Risk = RiskClass.Availability,
                ClientImpact = ClientImpact.NoneIf("networkPolicy.clients lists them"),
            }
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Apply(Id)];

    public override string FindTarget(ValkeyLive live) => Id.GetTarget(live.Names);
}
