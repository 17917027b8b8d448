using System.Collections.Concurrent;
using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

public sealed class WatchesInProcess(InProcessApi api) : WatchContract(api);

[Tier(Tier.Long)]
public sealed class WatchesOnRealKubernetes(RealApi api) : WatchContract(api);

public abstract class WatchContract(ApiUnderTest api)
{
    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Watch_from_a_list_version_delivers_later_changes_in_order()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var list = await session.Client.CoreV1.ListNamespacedPodAsync(session.Namespace, cancellationToken: Ct);
        var pod = await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("p"), session.Namespace, cancellationToken: Ct);
        pod.Metadata.Labels = new Dictionary<string, string> { ["a"] = "b" };
        await session.Client.CoreV1.ReplaceNamespacedPodAsync(pod, "p", session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.DeleteNamespacedPodAsync("p", session.Namespace, gracePeriodSeconds: 0, cancellationToken: Ct);
        // Even with a grace period of zero, the watch reports the deletionTimestamp before it reports the deletion.
        var events = await TakeAsync(session, 4, list.Metadata.ResourceVersion);
        Assert.Equal(
            [WatchEventType.Added, WatchEventType.Modified, WatchEventType.Modified, WatchEventType.Deleted],
            events.Select(change => change.Type)
        );
        Assert.NotNull(events[2].Pod.Metadata.DeletionTimestamp);
        var versions = events.Select(change => long.Parse(change.Pod.Metadata.ResourceVersion)).ToList();
        Assert.Equal(versions.Order().Distinct(), versions);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("0")]
    public async Task Watch_without_a_version_starts_with_existing_objects(string? version)
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("a"), session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("b"), session.Namespace, cancellationToken: Ct);

        // With a stale cache, the pods would arrive as later changes, and the test would not cover the initial events.
        await session.UntilPodsAreCachedAsync(2, Ct);
        var events = await TakeAsync(session, 2, version);
        Assert.Equal(["a", "b"], events.Select(change => change.Pod.Metadata.Name).Order());
        Assert.All(events, change => Assert.Equal(WatchEventType.Added, change.Type));
    }

    [Fact]
    public async Task Selector_watch_emits_added_and_deleted_when_the_match_changes()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var pod = await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("p"), session.Namespace, cancellationToken: Ct);
        var start = pod.Metadata.ResourceVersion;
        foreach (var value in new[] { "yes", "no" })
        {
            pod.Metadata.Labels = new Dictionary<string, string> { ["desired"] = value };
            pod = await session.Client.CoreV1.ReplaceNamespacedPodAsync(pod, "p", session.Namespace, cancellationToken: Ct);
        }

        var events = await TakeAsync(session, 2, start, labels: "desired=yes");
        Assert.Equal([WatchEventType.Added, WatchEventType.Deleted], events.Select(change => change.Type));
    }

    [Fact]
    public async Task Watch_by_name_delivers_only_that_object()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        var list = await session.Client.CoreV1.ListNamespacedPodAsync(session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("other"), session.Namespace, cancellationToken: Ct);
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("mine"), session.Namespace, cancellationToken: Ct);
        var events = await TakeAsync(session, 1, list.Metadata.ResourceVersion, fields: "metadata.name=mine");
        Assert.Equal("mine", Assert.Single(events).Pod.Metadata.Name);
    }

    [Fact]
    public async Task Watch_closes_cleanly_at_its_timeout()
    {
        using var session = await ApiSession.OpenAsync(api, Ct);
        // Create one object, because the client library treats a stream without any events as an error.
        await session.Client.CoreV1.CreateNamespacedPodAsync(Pod("p"), session.Namespace, cancellationToken: Ct);

        // The watch must not spend its one second waiting for the cache.
        await session.UntilPodsAreCachedAsync(1, Ct);
        var errors = new ConcurrentQueue<Exception>();
        var seen = 0;
        await foreach (
            var _ in session.Client.CoreV1.WatchListNamespacedPodAsync(
                session.Namespace,
                timeoutSeconds: 1,
                onError: errors.Enqueue,
                cancellationToken: Ct
            )
        )
        {
            seen++;
        }

        Assert.Equal(1, seen);
        Assert.Empty(errors);
    }

    private static async Task<List<(WatchEventType Type, V1Pod Pod)>> TakeAsync(
        ApiSession session,
        int count,
        string? version,
        string? labels = null,
        string? fields = null
    )
    {
        var events = new List<(WatchEventType, V1Pod)>();
        await foreach (
            var (type, pod) in session.Client.CoreV1.WatchListNamespacedPodAsync(
                session.Namespace,
                resourceVersion: version,
                labelSelector: labels,
                fieldSelector: fields,
                onError: error => throw error,
                cancellationToken: Ct
            )
        )
        {
            events.Add((type, pod));
            if (events.Count == count)
            {
                break;
            }
        }

        return events;
    }
}
