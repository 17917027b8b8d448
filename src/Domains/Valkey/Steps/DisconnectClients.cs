using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DisconnectClients(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"disconnect the applications from replica {before.Names.GetMember(Index)}", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Disconnect(Index)];
}
