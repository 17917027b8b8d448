using System.Globalization;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The settings that commits change in both clusters.</summary>
/// <param name="SnapshotCount">
/// Increases with every change, so that a pod's flags identify the commit. It is low, so that new members must catch up from a snapshot.
/// </param>
internal sealed record SharedSettings(string Version, int SnapshotCount = 200, int HeartbeatInterval = 100);

/// <summary>
/// Manages the Git repository that contains the manifests of <c>orders</c> and of its single-member canary, and reads the operator's status
/// branch.
/// </summary>
internal sealed class DesiredCluster(string repository, string clone, SharedSettings initial)
{
    public const string Name = "orders";
    public const string Canary = "canary";
    private const string StatusBranch = "gitops-status/default";

    private static readonly string[] Author = ["-c", "user.name=Storm", "-c", "user.email=storm@example.com"];

    /// <summary>The latest manifest of each cluster, and the commits that have contained it since it last changed.</summary>
    private readonly Dictionary<string, (string Manifest, HashSet<string> Commits)> _current = new(StringComparer.Ordinal);

    public int Size { get; set; } = 3;

    public SharedSettings Settings { get; private set; } = initial;

    /// <summary>Differs from <see cref="Settings"/> while the latest change is reverted in the canary only.</summary>
    public SharedSettings CanarySettings { get; set; } = initial;

    /// <summary>An additional line for the canary's <c>spec</c>, or null.</summary>
    public string? CanaryLine { get; set; }

    /// <summary>Whether the canary is neither suspended, broken nor reverted in Git.</summary>
    public bool IsCanaryIntact => CanaryLine is null && CanarySettings == Settings;

    /// <summary>The digests that approve untested changes. They are in the canary's manifest, and apply to the whole repository.</summary>
    public SortedSet<string> WaveApprovals { get; } = new(StringComparer.Ordinal);

    public bool Tls { get; init; }

    /// <summary>Additional lines for the manifest's <c>spec</c>.</summary>
    public SortedSet<string> Further { get; } = new(StringComparer.Ordinal);

    /// <summary>The value of the approval annotation, or null to omit the annotation.</summary>
    public string? Approval { get; set; }

    /// <summary>
    /// Checks whether a commit contains the latest manifest. The operator keeps reporting an older commit if newer commits do not change
    /// the manifest.
    /// </summary>
    public bool IsCurrent(string cluster, string commit) => _current[cluster].Commits.Contains(commit);

    /// <summary>Changes the settings of both clusters, with a snapshot count that no earlier commit has used.</summary>
    public void Change(SharedSettings settings) => CanarySettings = Settings = settings with { SnapshotCount = Settings.SnapshotCount + 1 };

    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        await HostProgram.RunAsync("git", ["init", "-q", "--bare", "-b", "main", repository], cancellationToken);
        await HostProgram.RunAsync("git", ["init", "-q", "-b", "main", clone], cancellationToken);
        Directory.CreateDirectory(Path.Combine(clone, "clusters"));
    }

    /// <summary>Commits and pushes the manifests with the current settings.</summary>
    public async Task PushAsync(string subject, CancellationToken cancellationToken)
    {
        await WriteAsync(Name, Size, Settings, Approval, [Tls ? "tls: {}" : null, .. Further], cancellationToken);
        await WriteAsync(Canary, 1, CanarySettings, string.Join(',', WaveApprovals), [CanaryLine], cancellationToken);
        await GitAsync(["add", "-A"], cancellationToken);
        await GitAsync([.. Author, "commit", "-q", "--allow-empty", "-m", subject], cancellationToken);
        await GitAsync(["push", "-q", repository, "HEAD:main"], cancellationToken);
        var commit = (await GitAsync(["rev-parse", "HEAD"], cancellationToken)).Trim();
        foreach (var (_, commits) in _current.Values)
        {
            commits.Add(commit);
        }
    }

    /// <summary>Returns a cluster's status from the status branch, or null if the operator has not written it yet.</summary>
    public async Task<StormStatus?> StatusAsync(string cluster, CancellationToken cancellationToken) =>
        await ReadStatusFileAsync($"default/{cluster}.yaml", cancellationToken) is { } yaml ? StormStatus.Parse(yaml) : null;

    /// <summary>Returns a file from the status folder, or null if the operator has not written it yet.</summary>
    public async Task<string?> ReadStatusFileAsync(string path, CancellationToken cancellationToken)
    {
        var (code, text, _) = await HostProgram.TryAsync(
            "git",
            ["-C", repository, "show", $"{StatusBranch}:status/{path}"],
            cancellationToken
        );
        return code == 0 ? text : null;
    }

    private Task WriteAsync(
        string cluster,
        int size,
        SharedSettings settings,
        string? approval,
        IEnumerable<string?> lines,
        CancellationToken cancellationToken
    )
    {
        var annotations = string.IsNullOrEmpty(approval) ? "" : $"\n  annotations: {{gitops-operator.dev/approve: \"{approval}\"}}";
        var manifest = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {cluster}{annotations}
            spec:
              size: {size}
              version: {settings.Version}
              storage:
                size: 1Gi
              options:
                snapshotCount: {settings.SnapshotCount}
                heartbeatInterval: {settings.HeartbeatInterval}
            {string.Join('\n', lines.OfType<string>().Select(line => $"  {line}"))}

            """
        );
        if (_current.GetValueOrDefault(cluster).Manifest != manifest)
        {
            _current[cluster] = (manifest, new(StringComparer.Ordinal));
        }

        return File.WriteAllTextAsync(Path.Combine(clone, "clusters", cluster + ".yaml"), manifest, cancellationToken);
    }

    private Task<string> GitAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        HostProgram.RunAsync("git", ["-C", clone, .. arguments], cancellationToken);
}
