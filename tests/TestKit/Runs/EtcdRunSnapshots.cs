namespace GitOpsOperator.TestKit.Runs;

/// <summary>Takes, inspects and restores snapshots.</summary>
internal static class EtcdRunSnapshots
{
    /// <summary>Runs the <c>snapshot</c> command and returns its output.</summary>
    public static Task<string> SnapshotAsync(this EtcdRun run, string cluster, CancellationToken cancellationToken, int seconds = 120) =>
        ProgramRun.OutputAsync(
            [SandboxRun.OperatorProgram, "snapshot", cluster, "--kubeconfig", run.Environment.Kubeconfig, "--timeout", $"{seconds}"],
            null,
            cancellationToken
        );

    /// <summary>Finds a snapshot file on any volume and reads its revision with the tools of <paramref name="version"/>.</summary>
    public static async Task<long> RevisionOfSnapshotAsync(
        this EtcdRun run,
        string file,
        string version,
        CancellationToken cancellationToken
    )
    {
        var path = Assert.Single(Directory.EnumerateFiles(run.Sandbox.Folder, file, SearchOption.AllDirectories));
        var json = await ProgramRun.OutputAsync(
            [Binaries.SnapshotTool(version), "snapshot", "status", path, "-w", "json"],
            null,
            cancellationToken
        );
        using var status = JsonDocument.Parse(json);
        return status.RootElement.GetProperty("revision").GetInt64();
    }

    /// <summary>Commits a new single-member cluster that starts from a snapshot, and waits until its pod is ready.</summary>
    /// <param name="restore">The value of <c>spec.restore</c>, as one line of YAML.</param>
    public static async Task RestoreAsNewClusterAsync(
        this EtcdRun run,
        string cluster,
        string version,
        string restore,
        CancellationToken cancellationToken
    )
    {
        await run.CommitFileAsync(
            $"{cluster}.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{cluster}}}
            spec:
              size: 1
              version: {{version}}
              storage: {size: 1Gi}
              restore: {{restore}}
            """,
            cancellationToken
        );
        await run.UntilPodReadyAsync($"{cluster}-0-0", cancellationToken);
    }

    /// <summary>Calls <see cref="RestoreAsNewClusterAsync"/> and returns the new cluster's value of <paramref name="key"/>.</summary>
    public static async Task<string> CopyAsync(
        this EtcdRun run,
        string cluster,
        string restore,
        string key,
        CancellationToken cancellationToken
    )
    {
        await run.RestoreAsNewClusterAsync(cluster, run.InitialVersion, restore, cancellationToken);
        var value = await run.KubectlAsync(
            ["exec", $"{cluster}-0-0", "--", "etcdctl", "get", key, "--print-value-only"],
            cancellationToken
        );
        return value.Trim();
    }
}
