namespace GitOpsOperator.Monitoring.Steps.Comparison;

/// <summary>
/// Decides, once for each reconcile pass, which configuration to publish, load and roll back to, and which replicas may load it.
/// </summary>
public sealed class FilePlan
{
    private readonly ServerComparison _context;

    internal FilePlan(ServerComparison context)
    {
        _context = context;
        var files = context.Files;
        var variants = files.Variants;
        DesiredFiles = variants.Desired;
        PreferredFiles = variants.Preferred;
        FallbackFiles = variants.Fallback;
        ServerFiles?[] variantsByPreference = [PreferredFiles, DesiredFiles, variants.ForRunningPods];
        Candidates = [.. variantsByPreference.OfType<ServerFiles>().DistinctBy(variant => variant.Digest)];
        IsRejected = Candidates.Any(WasRejected);

        var nextFiles = IsRejected ? FallbackFiles : PreferredFiles;
        var confirmedFiles = context.Live.Confirmed;
        var canPublishNextFiles = nextFiles is not null && !WasRejected(nextFiles) && files.CanStartWith(nextFiles);
        FilesToPublish = canPublishNextFiles ? nextFiles : null;
        RollbackFiles = confirmedFiles is not null && files.CanStartWith(confirmedFiles) ? confirmedFiles : null;
        FilesToLoad = new[] { FilesToPublish, confirmedFiles }.OfType<ServerFiles>().FirstOrDefault(files.IsPublished);
    }

    /// <summary>The files for the desired pods, or null if the manifests cannot be rendered.</summary>
    public ServerFiles? DesiredFiles { get; }

    /// <summary>The variant that suits the existing pods, even if a server rejected it.</summary>
    public ServerFiles? PreferredFiles { get; }

    /// <summary>The files to try if a server rejects a candidate.</summary>
    public ServerFiles? FallbackFiles { get; }

    /// <summary>The files for the desired pods and for the running pods. A server may have rejected either variant.</summary>
    public ImmutableArray<ServerFiles> Candidates { get; }

    public bool IsRejected { get; }

    /// <summary>The files to publish, or null if no configuration is left to try or a new pod cannot start with it safely.</summary>
    public ServerFiles? FilesToPublish { get; }

    /// <summary>The last known good files, or null if none exist or a new pod cannot start with them safely.</summary>
    public ServerFiles? RollbackFiles { get; }

    /// <summary>The published files that every server should load. Null while different files are about to be published.</summary>
    public ServerFiles? FilesToLoad { get; }

    /// <summary>
    /// True if no earlier configuration exists. This includes last known good files that equal the preferred files, because the servers
    /// accepted those files under a previous manifest.
    /// </summary>
    public bool HasNoEarlierFiles
    {
        get
        {
            if (_context.Live.Confirmed is not { } confirmedFiles)
            {
                return true;
            }

            return confirmedFiles.Digest == PreferredFiles?.Digest && !_context.Pods.IsRolledOut;
        }
    }

    /// <summary>The serving replicas that still have to load <see cref="FilesToLoad"/> and are able to. Ready pods come first.</summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> ReplicasToReload =>
        _context
            .Pods.ManagedReplicas.Where(shardReplica => NeedsReload(shardReplica.Shard, shardReplica.Replica))
            .OrderByDescending(shardReplica => shardReplica.Replica.Ready);

    private bool NeedsReload(ShardLive shard, ReplicaLive replica) =>
        shard.Index < FilesToLoad?.ShardCount
        && replica.Server is { Ready: true, IsAssumed: false }
        && !_context.Processes.RunsPublishedFiles(shard, replica)
        && CanLoad(shard, replica);

    public ServerStep.Reload CreateReloadStep(ShardLive shard, ReplicaLive replica) =>
        new(shard.Index, replica.Ordinal, replica.PodUid, FilesToLoad!.Digest)
        {
            MayMountUnsafeFiles = _context.Processes.MayMountUnsafeFiles(replica),
        };

    private bool CanRollBack => !HasNoEarlierFiles;

    /// <summary>
    /// Returns false if reloading a replica with <see cref="FilesToLoad"/> is unsafe or cannot help. The pod must mount all files. A server
    /// that has rejected the files is retried only if its pod is up to date and a rollback is possible.
    /// </summary>
    public bool CanLoad(ShardLive shard, ReplicaLive replica)
    {
        if (FilesToLoad is not { } files)
        {
            return false;
        }

        var layout = replica.Layout ?? shard.Set?.Layout ?? _context.Desired.Layout;
        if (!files.FitsInto(layout) || !_context.Processes.CanLoadSafely(replica, files))
        {
            return false;
        }

        var hasRejectedFiles = replica.Refusal?.Digest == files.Digest;
        if (!hasRejectedFiles)
        {
            return true;
        }

        var isPodUpToDate = replica.TemplateHash == shard.Set?.TemplateHash && _context.Pods.IsTemplateAsDesired(shard);
        return isPodUpToDate && CanRollBack;
    }

    /// <summary>Returns true if a reload or restart of the replica would drop targets that no other replica scrapes yet.</summary>
    public bool WouldDropTargets(ShardLive shard, ReplicaLive replica) =>
        FilesToLoad is { } files && shard.Index < files.ShardCount && !_context.Processes.KeepsTargetsCovered(shard, replica, files);

    /// <summary>
    /// Returns true if a server has rejected the given configuration and no retry is due. A rejection by pods that used neither the current
    /// nor the desired pod template is ignored.
    /// </summary>
    public bool WasRejected(ServerFiles files)
    {
        if (_context.Live.Rejected is not { IsRetryDue: false } rejection)
        {
            return false;
        }

        var concernsFiles = rejection.Digest == files.Digest || rejection.FallbackDigest == files.Digest;
        return concernsFiles && MayUseTemplate(rejection.TemplateHash);
    }

    private bool MayUseTemplate(string? templateHash) =>
        templateHash is null
        || _context.Pods.RetainedShards.Any(shard => shard.Set!.TemplateHash == templateHash)
        || _context.Pods.DesiredShardIndexes.Any(shard => _context.Pods.GetTemplateHash(shard) == templateHash);
}
