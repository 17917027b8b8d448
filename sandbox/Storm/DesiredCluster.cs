using System.Globalization;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Manages the Git repository that contains the <c>orders</c> manifest, and reads the operator's status branch.</summary>
internal sealed class DesiredCluster(string repository, string clone)
{
    public const string Name = "orders";
    private const string StatusBranch = "gitops-status/default";

    private static readonly string[] Author = ["-c", "user.name=Storm", "-c", "user.email=storm@example.com"];

    private readonly HashSet<string> _current = new(StringComparer.Ordinal);
    private string _document = "";

    public int Size { get; set; } = 3;

    public required string Version { get; set; }

    /// <summary>The snapshot count is low, so that new members must catch up from a snapshot.</summary>
    public int SnapshotCount { get; set; } = 200;

    public int HeartbeatInterval { get; set; } = 100;

    public bool Tls { get; init; }

    /// <summary>Additional lines for the manifest's <c>spec</c>.</summary>
    public SortedSet<string> Further { get; } = new(StringComparer.Ordinal);

    /// <summary>The value of the approval annotation, or null to omit the annotation.</summary>
    public string? Approval { get; set; }

    /// <summary>
    /// Checks whether a commit contains the latest manifest. The operator keeps reporting an older commit if newer commits do not change
    /// the manifest.
    /// </summary>
    public bool IsCurrent(string commit) => _current.Contains(commit);

    public async Task CreateAsync(CancellationToken cancellationToken)
    {
        await HostProgram.RunAsync("git", ["init", "-q", "--bare", "-b", "main", repository], cancellationToken);
        await HostProgram.RunAsync("git", ["init", "-q", "-b", "main", clone], cancellationToken);
        Directory.CreateDirectory(Path.Combine(clone, "clusters"));
    }

    /// <summary>Commits and pushes the manifest with the current settings.</summary>
    public async Task PushAsync(string subject, CancellationToken cancellationToken)
    {
        var annotations = Approval is null ? "" : $"\n  annotations: {{gitops-operator.dev/approve: \"{Approval}\"}}";
        var document = string.Create(
            CultureInfo.InvariantCulture,
            $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: {Name}{annotations}
            spec:
              size: {Size}
              version: {Version}
              storage:
                size: 1Gi
              options:
                snapshotCount: {SnapshotCount}
                heartbeatInterval: {HeartbeatInterval}
            {(Tls ? "  tls: {}" : "")}
            {string.Join('\n', Further.Select(line => $"  {line}"))}

            """
        );
        await File.WriteAllTextAsync(Path.Combine(clone, "clusters", Name + ".yaml"), document, cancellationToken);
        await GitAsync(["add", "-A"], cancellationToken);
        await GitAsync([.. Author, "commit", "-q", "--allow-empty", "-m", subject], cancellationToken);
        await GitAsync(["push", "-q", repository, "HEAD:main"], cancellationToken);
        if (document != _document)
        {
            _current.Clear();
            _document = document;
        }

        _current.Add((await GitAsync(["rev-parse", "HEAD"], cancellationToken)).Trim());
    }

    /// <summary>Returns the cluster's status from the status branch, or null if the operator has not written it yet.</summary>
    public async Task<StormStatus?> StatusAsync(CancellationToken cancellationToken)
    {
        var (code, yaml, _) = await HostProgram.TryAsync(
            "git",
            ["-C", repository, "show", $"{StatusBranch}:status/default/{Name}.yaml"],
            cancellationToken
        );
        return code == 0 ? StormStatus.Parse(yaml) : null;
    }

    private Task<string> GitAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        HostProgram.RunAsync("git", ["-C", clone, .. arguments], cancellationToken);
}
