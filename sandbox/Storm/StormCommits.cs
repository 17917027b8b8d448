using System.Globalization;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Simulates users' commits during a storm: intended changes, mistakes, and settings that are later reverted.</summary>
internal sealed class StormCommits(StormContext scene, IReadOnlyList<string> versions)
{
    private const string Suspend = "suspend: true";
    private const string Unschedulable = "nodeSelector: {pool: nosuch}";

    private static readonly int[] Sizes = [3, 5, 4, 5, 3, 3];
    private static readonly int[] Heartbeats = [100, 120, 150];

    /// <summary>Typical mistakes: an unknown field, and valid settings that a cluster may be unable to satisfy.</summary>
    private static readonly string[] Slips =
    [
        "sizee: 3",
        Unschedulable,
        "image: {repository: registry.example/etcd, tag: nosuch}",
        "resources: {requests: {memory: 900Ti}}",
    ];

    private static readonly string[] Settings =
    [
        Suspend,
        "podLabels: {team: storm}",
        "backup: {schedule: \"* * * * *\", keep: 2}",
        "maintenance: {schedule: \"* * * * *\"}",
    ];

    /// <returns>A description of the commit, or null if an earlier commit of the same kind has not been reverted yet.</returns>
    public async Task<string?> DoAsync(StormEvent drawn, CancellationToken cancellationToken) =>
        drawn.Action switch
        {
            var action when action == StormAction.Slip => await CommitForAWhileAsync(drawn, Slips, cancellationToken),
            var action when action == StormAction.Setting => await CommitForAWhileAsync(drawn, Settings, cancellationToken),
            var action when action == StormAction.CanarySuspended => await DisturbCanaryAsync(drawn, Suspend, cancellationToken),
            var action when action == StormAction.CanaryBroken || action == StormAction.CanaryReverted => await DisturbCanaryAsync(
                drawn,
                Unschedulable,
                cancellationToken
            ),
            _ => await CommitAsync(drawn, cancellationToken),
        };

    /// <summary>Commits the other etcd version for both clusters.</summary>
    public Task<string> SwitchVersionAsync(CancellationToken cancellationToken)
    {
        var settings = scene.Desired.Settings;
        scene.Desired.Change(settings with { Version = versions.First(version => version != settings.Version) });
        return PushAsync(cancellationToken);
    }

    private Task<string> CommitAsync(StormEvent drawn, CancellationToken cancellationToken)
    {
        var desired = scene.Desired;
        if (drawn.Action == StormAction.Resize)
        {
            desired.Size = Sizes[drawn.Pick % Sizes.Length];
        }
        else if (drawn.Action == StormAction.Upgrade)
        {
            desired.Change(desired.Settings with { Version = versions[drawn.Pick % versions.Count] });
        }
        else
        {
            desired.Change(desired.Settings with { HeartbeatInterval = Heartbeats[drawn.Pick % Heartbeats.Length] });
        }

        return PushAsync(cancellationToken);
    }

    private async Task<string> PushAsync(CancellationToken cancellationToken)
    {
        var (version, snapshots, heartbeat) = scene.Desired.Settings;
        var description = string.Create(
            CultureInfo.InvariantCulture,
            $"size {scene.Desired.Size}, version {version}, snapshots {snapshots}, heartbeat {heartbeat}"
        );
        await scene.Desired.PushAsync(description, cancellationToken);
        return description;
    }

    /// <summary>Commits a change for both clusters, with a temporary line that keeps the canary from running the change.</summary>
    private async Task<string?> DisturbCanaryAsync(StormEvent drawn, string line, CancellationToken cancellationToken)
    {
        var desired = scene.Desired;
        if (!desired.IsCanaryIntact)
        {
            return null;
        }

        var before = desired.Settings;
        desired.CanaryLine = line;
        var description = await CommitAsync(drawn, cancellationToken);
        scene.Last(drawn.Action.Name, drawn.Lasts, token =>
        {
            desired.CanaryLine = null;

            // If the operator fetched a change and its revert in one poll, the canary would be unchanged and its wave would be skipped.
            return drawn.Action == StormAction.CanaryReverted && scene.Rollouts.HasCanaryReceived(desired.Settings)
                ? RevertCanaryAsync(before, drawn.Lasts, token)
                : desired.PushAsync($"Canary without {line}", token);
        });
        return description;
    }

    /// <summary>Returns only the canary to earlier settings, until the time has elapsed or another commit changes both clusters.</summary>
    private Task RevertCanaryAsync(SharedSettings before, TimeSpan lasts, CancellationToken cancellationToken)
    {
        const string Description = "canary reverted";
        scene.Desired.CanarySettings = before;
        scene.Journal.Count(Description);
        scene.Journal.Tell($"{Description} to snapshots {before.SnapshotCount}");
        scene.Last(Description, lasts, token =>
        {
            scene.Desired.CanarySettings = scene.Desired.Settings;
            return scene.Desired.PushAsync("Apply the change to the canary again", token);
        });
        return scene.Desired.PushAsync("Revert the canary", cancellationToken);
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
        scene.Last($"{drawn.Action.Name}, {line}", drawn.Lasts, async token =>
        {
            scene.Desired.Further.Remove(line);
            await scene.Desired.PushAsync($"Without {line}", token);
        });
        return line;
    }
}
