namespace GitOpsOperator.TestKit.Runs;

/// <summary>Commits manifests of the etcd cluster <c>orders</c>. Each method returns the ID of its commit.</summary>
internal sealed class EtcdRepository(DesiredStateClone clone, string initialVersion)
{
    private const string ClusterFile = "orders.yaml";

    private readonly HashSet<string> _versions = [initialVersion];

    /// <summary>Every etcd version that was committed.</summary>
    public HashSet<string> Versions => _versions;

    /// <param name="further">More lines of the spec, indented by two spaces.</param>
    /// <param name="annotation">An annotation of the manifest as YAML, or null.</param>
    /// <param name="storage">The size of each member's volume.</param>
    public async Task<string> CommitAsync(
        int size,
        string version,
        string further,
        string? annotation,
        string storage,
        CancellationToken cancellationToken
    )
    {
        _versions.Add(version);
        await File.WriteAllTextAsync(
            GetPath(ClusterFile),
            $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: orders{(annotation is null ? "" : $"\n  annotations: {{{annotation}}}")}
            spec:
              size: {size}
              version: {version}
              storage:
                size: {storage}
            {further}
            """,
            cancellationToken
        );
        return await clone.PushAsync($"Size {size}, version {version}", cancellationToken);
    }

    /// <summary>Commits a file next to the cluster's manifest.</summary>
    public async Task<string> CommitFileAsync(string file, string yaml, CancellationToken cancellationToken)
    {
        await File.WriteAllTextAsync(GetPath(file), yaml, cancellationToken);
        return await clone.PushAsync(file, cancellationToken);
    }

    /// <summary>
    /// Removes the cluster's manifest. A manifest of another kind is added, because the operator rejects an empty folder.
    /// </summary>
    public async Task<string> WithdrawAsync(CancellationToken cancellationToken)
    {
        File.Delete(GetPath(ClusterFile));
        await File.WriteAllTextAsync(
            GetPath("other.yaml"),
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n",
            cancellationToken
        );
        return await clone.PushAsync("No cluster any more", cancellationToken);
    }

    /// <summary>Commits on a new branch and pushes that branch as the head of a pull request.</summary>
    public async Task<string> ProposeAsync(int number, Func<Task<string>> commit, CancellationToken cancellationToken)
    {
        await clone.BranchAsync($"pull-{number}", cancellationToken);
        var head = await commit();
        await clone.PushAsAsync($"refs/pull/{number}/head", cancellationToken);
        await clone.SwitchAsync("main", cancellationToken);
        return head;
    }

    public Task<string> MergeAsync(int number, CancellationToken cancellationToken) =>
        clone.MergeAsync($"pull-{number}", cancellationToken);

    private string GetPath(string file) => Path.Combine(clone.Folder, "clusters", file);
}
