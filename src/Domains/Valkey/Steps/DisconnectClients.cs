namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>
/// Disconnects the applications from the replicas, except the readers of a replica that serves reads. One step covers all replicas, because
/// a client that keeps reconnecting to two of them would otherwise starve the later rules.
/// </summary>
internal sealed record DisconnectClients : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, memberIndex: null, "disconnect the applications from the replicas", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            .. from member in live.Replicas
            where member.Server is { HasStrandedClients: true }
            select new ValkeyWrite.Disconnect(member.Index, KeepsReaders: member.Pod is { ServesReads: true }),
        ];
}
