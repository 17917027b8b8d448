using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyObject(ObjectId Id) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, null, $"apply {Id.GetTarget(before.Names)}", isMinor: true);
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
}
