using System.Globalization;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Simulates users' commits during a storm: intended changes, mistakes, and settings that are later reverted.</summary>
internal sealed class StormCommits(StormScene scene, IReadOnlyList<string> versions)
{
    private static readonly int[] Sizes = [3, 5, 4, 5, 3, 3];
    private static readonly int[] SnapshotCounts = [100, 200, 500];
    private static readonly int[] Heartbeats = [100, 120, 150];

    /// <summary>Typical mistakes: an unknown field, and valid settings that a cluster may be unable to satisfy.</summary>
    private static readonly string[] Slips =
    [
        "sizee: 3",
        "nodeSelector: {pool: nosuch}",
        "image: {repository: registry.example/etcd, tag: nosuch}",
        "resources: {requests: {memory: 900Ti}}",
    ];

    private static readonly string[] Settings =
    [
        "suspend: true",
        "podLabels: {team: storm}",
        "backup: {schedule: \"* * * * *\", keep: 2}",
        "maintenance: {schedule: \"* * * * *\"}",
    ];

    /// <returns>A description of the commit, or null if the manifest already contains the line.</returns>
    public Task<string?> DoAsync(StormEvent drawn, CancellationToken cancellationToken)
    {
        if (drawn.Action == StormAction.Slip)
        {
            return CommitForAWhileAsync(drawn, Slips, cancellationToken);
        }

        return drawn.Action == StormAction.Setting
            ? CommitForAWhileAsync(drawn, Settings, cancellationToken)
            : CommitAsync(drawn, cancellationToken);
    }

    private async Task<string?> CommitAsync(StormEvent drawn, CancellationToken cancellationToken)
    {
        var desired = scene.Desired;
        if (drawn.Action == StormAction.Resize)
        {
            desired.Size = Sizes[drawn.Pick % Sizes.Length];
        }
        else if (drawn.Action == StormAction.Upgrade)
        {
            desired.Version = versions[drawn.Pick % versions.Count];
        }
        else
        {
            desired.SnapshotCount = SnapshotCounts[drawn.Pick % SnapshotCounts.Length];
            desired.HeartbeatInterval = Heartbeats[drawn.Pick / 7 % Heartbeats.Length];
        }

        var what = string.Create(
            CultureInfo.InvariantCulture,
            $"size {desired.Size}, version {desired.Version}, snapshots {desired.SnapshotCount}, heartbeat {desired.HeartbeatInterval}"
        );
        await desired.PushAsync(what, cancellationToken);
        return what;
    }

    /// <summary>Commits a line, and reverts it when the event's duration has elapsed.</summary>
    private async Task<string?> CommitForAWhileAsync(StormEvent drawn, string[] lines, CancellationToken cancellationToken)
    {
        var line = lines[drawn.Pick % lines.Length];
        if (!scene.Desired.Further.Add(line))
        {
            return null;
        }

        await scene.Desired.PushAsync(line, cancellationToken);
        scene.Last(
            $"{drawn.Action.Name}, {line}",
            drawn.Lasts,
            async token =>
            {
                scene.Desired.Further.Remove(line);
                await scene.Desired.PushAsync($"Without {line}", token);
            }
        );
        return line;
    }
}
