using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Tests a volume expansion during which Kubernetes rejects the dry run of one member's new StatefulSet.</summary>
public sealed class RefusedRecreationTests
{
    private const int MaxRounds = 1800;

    [Fact]
    [Tier(Tier.Test)]
    public void Refused_recreation_is_reported_and_retried_while_all_members_keep_running()
    {
        using var day = new SimulatedScenario(seed: 1);
        day.Commit(CreateManifest(size: 3, volumeSize: "1Gi"));
        day.Rest(900);
        day.Happen("admission refuses orders-0-next", () => day.Refused = "orders-0-next");

        day.Commit(CreateManifest(size: 3, volumeSize: "2Gi"));

        AdvanceUntil(day, () => day.Etcd.Running.Count == 3 && day.Report?.Phase == ClusterPhase.Refused);
        Assert.Contains("replace StatefulSet/", day.Report!.Blocker!.Reason, StringComparison.Ordinal);

        day.Happen("admission refuses nothing", () => day.Refused = null);

        AdvanceUntil(day, () => day.IsAtRest && day.Report?.Blocker is null);
    }

    [Fact]
    [Tier(Tier.Test)]
    public void Lost_member_is_replaced_while_a_recreation_is_refused()
    {
        using var day = new SimulatedScenario(seed: 1);
        BlockAcceptedExpansion(day);

        day.Happen("2 loses its data", () => day.Kubernetes.Wipe(2));

        AdvanceUntil(day, () =>
            day.Etcd.At(3) is not null && day.Etcd.Members.Count(member => !member.IsLearner) == 3 && IsBlockedWithAllMembers(day)
        );

        day.Happen("admission refuses nothing", () => day.Refused = null);

        AdvanceUntil(day, () => day.IsAtRest && day.Report?.Blocker is null);
    }

    /// <summary>The operator crashes at each write, so that the refusal can begin right after the manifest is accepted.</summary>
    private static void BlockAcceptedExpansion(SimulatedScenario day)
    {
        day.Commit(CreateManifest(size: 3, volumeSize: "1Gi"));
        day.Rest(900);
        day.CrashDowntime = TimeSpan.FromSeconds(1);
        day.Commit(CreateManifest(size: 3, volumeSize: "2Gi"));
        AdvanceUntil(day, () => day.Kubernetes.Record!.Accepted!.Spec.Storage == day.Document!.Spec.Storage);
        day.Happen("admission refuses orders-0-next", () => day.Refused = "orders-0-next");
        AdvanceUntil(day, () => IsBlockedWithAllMembers(day));
        day.CrashDowntime = null;
    }

    private static bool IsBlockedWithAllMembers(SimulatedScenario day) =>
        day.Etcd.Running.Count == 3 && day.Report?.Phase == ClusterPhase.Blocked;

    private static void AdvanceUntil(SimulatedScenario day, Func<bool> isReached)
    {
        for (var round = 0; round < MaxRounds && day.Broken is null && !isReached(); round++)
        {
            day.Advance();
        }

        Assert.True(day.Broken is null && isReached(), $"{day.Broken}\n{day.Transcript}");
    }

    private static string CreateManifest(int size, string volumeSize) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: {{size}}, version: 3.5.33, storage: {size: {{volumeSize}} } }
            """;
}
