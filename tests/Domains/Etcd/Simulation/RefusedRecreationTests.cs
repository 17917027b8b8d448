using GitOpsOperator.Reconcile.Reporting;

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

        AdvanceUntil(day, () => day.Etcd.Running.Count == 3 && day.Report?.Phase == ClusterPhase.Blocked);
        Assert.Contains("replace StatefulSet/", day.Report!.Blocker!.Reason, StringComparison.Ordinal);

        day.Happen("admission refuses nothing", () => day.Refused = null);

        AdvanceUntil(day, () => day.IsAtRest && day.Report?.Blocker is null);
    }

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
