namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>
/// Makes replicas resolve the primary's name again. A pod that returns with its node has a new address, and the replicas would wait for the
/// old one until <c>repl-timeout</c>. A server ignores <c>REPLICAOF</c> for its current primary, so each replica is detached first.
/// </summary>
internal sealed record ReconnectReplicas : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, memberIndex: null, "reconnect the replicas to the primary's current address", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            .. from member in live.Replicas
            where member.Server is { } server && server.Follows == live.Primary.Index && AwaitsOldAddress(live, server)
            from follows in (int[])[member.Index, live.Primary.Index]
            select new ValkeyWrite.SetRole(member.Index, follows),
        ];

    /// <summary>
    /// A silent link may lead to an isolated process, whose fence must close before the new one can accept writes. Only a forced deletion
    /// leaves such a process behind, so the reserve is smaller than for a failover.
    /// </summary>
    private static bool AwaitsOldAddress(ValkeyLive live, ServerState replica) =>
        replica.IsDialing
        || (
            replica.IsLinked
            && replica.Silence >= live.EstimateFencedSilence(secondsPerTick: 0.5)
            && replica.History != live.Primary.Server!.History
        );
}
