using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Domains.Etcd.Tests.Rendering;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>Tests that a request for ephemeral storage never prevents a snapshot or a restore.</summary>
public sealed class ScratchSpaceTests
{
    private const string EphemeralStorage = "ephemeral-storage";
    private const string Restore = "version: 3.5.33, restore: {file: a.db, s3: {bucket: backups}}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Snapshot_pod_requests_scratch_space_unless_admission_rejects_the_request(bool isRejected)
    {
        using var day = Start(isRejected);
        Commit(day, "version: 3.5.32");
        AdvanceUntil(day, () => day.HasConverged);

        // The operator takes a snapshot before the version change.
        Commit(day, "version: 3.5.33");
        var pod = AdvanceUntilScheduled(day, day.Names.SnapshotPod);

        Assert.Equal(isRejected, GetRequest(pod) is null);
    }

    /// <summary>A restored cluster with a volume of 1Gi has a quota of 640Mi.</summary>
    [Theory]
    [InlineData(false, "896Mi")]
    [InlineData(true, null)]
    public void Restore_pod_requests_scratch_space_for_the_quota_unless_admission_rejects_the_request(bool isRejected, string? request)
    {
        using var day = Start(isRejected);

        Commit(day, Restore);

        Assert.Equal(request, GetRequest(AdvanceUntilScheduled(day, day.Names.RestorePod)));
    }

    [Fact]
    public void Restore_pod_loses_its_request_if_no_node_has_enough_ephemeral_storage()
    {
        using var day = Start(isRejected: false);
        day.Kubernetes.FindInsufficientResource = pod => GetRequest(pod) is null ? null : EphemeralStorage;

        Commit(day, Restore);

        Assert.Null(GetRequest(AdvanceUntilScheduled(day, day.Names.RestorePod)));
    }

    [Theory]
    [InlineData("cpu", "896Mi")]
    [InlineData(EphemeralStorage, null)]
    public void Restore_pod_that_fits_no_node_is_not_replaced_without_a_benefit(string resource, string? request)
    {
        using var day = Start(isRejected: false);
        day.Kubernetes.FindInsufficientResource = _ => resource;
        Commit(day, Restore);
        AdvanceUntil(day, () => day.Kubernetes.Pods.Any(pod => GetRequest(pod) == request));
        var uid = day.Kubernetes.Pods.Single().Metadata.Uid;

        AdvanceBy(day, TimeSpan.FromMinutes(3));

        Assert.Equal((uid, "restore-failed"), (day.Kubernetes.Pods.Single().Metadata.Uid, day.Report!.Blocker?.Rule));
    }

    private static SimulatedScenario Start(bool isRejected)
    {
        var day = new SimulatedScenario(seed: 1, image: "operator") { Refused = isRejected ? EphemeralStorage : null };
        day.Kubernetes.AreToolsHung = true;
        return day;
    }

    private static void Commit(SimulatedScenario day, string fields)
    {
        day.Commit(
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: 1, storage: {size: 1Gi}, {{fields}} }
            """
        );
        Assert.Null(day.ValidationError);
    }

    private static V1Pod AdvanceUntilScheduled(SimulatedScenario day, string name)
    {
        AdvanceUntil(day, () => Find() is not null);
        return Find()!;

        V1Pod? Find() => day.Kubernetes.Pods.FirstOrDefault(pod => pod.Metadata.Name == name && pod.Spec.NodeName is not null);
    }

    private static void AdvanceBy(SimulatedScenario day, TimeSpan duration)
    {
        var second = 0;
        AdvanceUntil(day, () => second++ >= duration.TotalSeconds);
    }

    private static void AdvanceUntil(SimulatedScenario day, Func<bool> holds)
    {
        for (var second = 0; !holds(); second++)
        {
            if (day.Broken is not null || second > 2 * WaitLimits.Provisioning.TotalSeconds)
            {
                Assert.Fail(day.Broken ?? day.Transcript);
            }

            day.Advance();
        }
    }

    private static string? GetRequest(V1Pod pod) => SizingTests.Scratch(pod.Spec.Containers[0].Resources?.Requests);
}
