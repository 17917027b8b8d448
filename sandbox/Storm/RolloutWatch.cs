using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// Compares the pods with the promises of waves and maintenance windows:
/// <list type="bullet">
/// <item>No member gets a <see cref="SharedSettings"/> value before the canary has run it, unless the administrator approved it.</item>
/// <item>After the window has closed and the changes that began earlier have finished, no member gets another etcd version.</item>
/// </list>
/// </summary>
internal sealed class RolloutWatch(
    IKubernetes client,
    StormPrograms programs,
    IReadOnlyList<string> versions,
    StormJournal journal,
    TimeProvider time
)
{
    private const string SnapshotFlag = "--snapshot-count=";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(500);

    /// <summary>A frozen API server or a paused operator can delay a step that was admitted just before the window closed.</summary>
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(45);

    /// <summary>The snapshot counts that a canary pod has had. The value is true if the other cluster may run the snapshot count.</summary>
    private readonly ConcurrentDictionary<int, bool> _canary = new();
    private readonly ConcurrentDictionary<string, bool> _violations = new(StringComparer.Ordinal);

    /// <summary>The only versions that members may run until the window opens, or null if members may currently change.</summary>
    private HashSet<string?>? _frozen;
    private DateTimeOffset _lastOpen = DateTimeOffset.MinValue;
    private int _jumps = programs.GetClock(0).Jumps;

    public IReadOnlyList<string> Violations => [.. _violations.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Checks whether the operator has created a canary pod with the settings, even if that pod cannot start.</summary>
    public bool HasCanaryReceived(SharedSettings settings) => _canary.ContainsKey(settings.SnapshotCount);

    /// <summary>Allows the members to run settings that the canary has not run.</summary>
    public void Allow(SharedSettings settings) => _canary[settings.SnapshotCount] = true;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await LookAsync(cancellationToken);
                await Task.Delay(Look, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested) { }
    }

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        try
        {
            var pods = await client.CoreV1.ListNamespacedPodAsync(DirectClusterObserver.Namespace, cancellationToken: cancellationToken);
            var members = pods.Items.Where(pod => IsMember(pod.Metadata, DesiredCluster.Name)).ToList();
            CheckWave(pods.Items.Where(pod => IsMember(pod.Metadata, DesiredCluster.Canary)), members);
            await CheckWindowAsync(members, cancellationToken);
        }
        catch (Exception e) when (e is HttpOperationException or HttpRequestException)
        {
            journal.Tell($"cannot check the rollout: {e.Message}");
        }
    }

    private void CheckWave(IEnumerable<V1Pod> canaries, List<V1Pod> members)
    {
        foreach (var pod in canaries)
        {
            var runs = pod.Status?.ContainerStatuses?.Any(container => container.State?.Running is not null) == true;
            _canary.AddOrUpdate(GetSnapshotCount(pod), runs, (_, hasRun) => hasRun || runs);
        }

        foreach (var pod in members.Where(pod => !_canary.GetValueOrDefault(GetSnapshotCount(pod))))
        {
            Report($"{pod.Name()} has snapshot count {GetSnapshotCount(pod)}, which the canary has not run");
        }
    }

    private async Task CheckWindowAsync(List<V1Pod> members, CancellationToken cancellationToken)
    {
        // An operator with a wrong clock may see an open window at any time. The pods were listed before this check.
        var (now, clock) = (time.GetUtcNow(), programs.GetClock(0));
        var jumps = clock.Jumps;
        if (programs.Windows.IsOpen(now) || !clock.IsRight || jumps != _jumps)
        {
            (_lastOpen, _jumps, _frozen) = (now, jumps, null);
        }
        else if (_frozen is not null)
        {
            foreach (var pod in members.Where(pod => FindVersion(pod.Spec) is { } version && !_frozen.Contains(version)))
            {
                Report($"{pod.Name()} got version {FindVersion(pod.Spec)} while the window was closed");
            }
        }
        else if (now - _lastOpen > MaxDelay && await IsAtRestAsync(cancellationToken))
        {
            await FreezeAsync(members, cancellationToken);
        }
    }

    /// <summary>Reads the cluster record, because the pods do not show whether a change has begun and may therefore finish.</summary>
    private async Task<bool> IsAtRestAsync(CancellationToken cancellationToken)
    {
        var stored = await client.CoreV1.ReadNamespacedConfigMapAsync(
            $"{DesiredCluster.Name}-record",
            DirectClusterObserver.Namespace,
            cancellationToken: cancellationToken
        );
        var record = JsonNode.Parse(stored.Data["record.json"])!["Record"]!;
        return record["Intent"] is null && (bool?)record["HasBegun"] != true;
    }

    private async Task FreezeAsync(List<V1Pod> members, CancellationToken cancellationToken)
    {
        var sets = await client.AppsV1.ListNamespacedStatefulSetAsync(
            DirectClusterObserver.Namespace,
            cancellationToken: cancellationToken
        );
        var templates = sets.Items.Where(set => IsMember(set.Metadata, DesiredCluster.Name)).Select(set => set.Spec.Template.Spec);
        var inUse = templates.Concat(members.Select(pod => pod.Spec)).Select(FindVersion).ToHashSet(StringComparer.Ordinal);
        if (!inUse.Contains(null))
        {
            _frozen = inUse;
            journal.Count("version fixed by a closed window");
            journal.Tell($"until the window opens, members may run only {string.Join(" or ", inUse)}");
        }
    }

    private void Report(string violation)
    {
        if (_violations.TryAdd(violation, true))
        {
            journal.Tell($"VIOLATION: {violation}");
        }
    }

    /// <summary>Returns the etcd version in the image's tag, or null if a bad commit has set another tag.</summary>
    private string? FindVersion(V1PodSpec pod) =>
        versions.FirstOrDefault(version => pod.Containers[0].Image.EndsWith($":v{version}", StringComparison.Ordinal));

    /// <summary>Matches the pods and StatefulSets of a cluster's members, whose names continue with the member's index.</summary>
    private static bool IsMember(V1ObjectMeta metadata, string cluster) =>
        metadata.Name.Split('-') is [var name, [>= '0' and <= '9', ..], ..] && name == cluster;

    private static int GetSnapshotCount(V1Pod pod) =>
        int.Parse(
            pod.Spec.Containers[0].Args.Single(flag => flag.StartsWith(SnapshotFlag, StringComparison.Ordinal))[SnapshotFlag.Length..],
            CultureInfo.InvariantCulture
        );
}
