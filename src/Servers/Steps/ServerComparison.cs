using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

/// <summary>
/// Compares a desired state with a live state on behalf of rules, steps and reports. The members have no side effects. Each domain defines
/// a subclass that compares its own files, pods and processes.
/// </summary>
public abstract class ServerComparison
{
    public abstract ServersDesired Desired { get; }

    public abstract ServersLive Live { get; }

    public abstract ServerMessages Words { get; }

    /// <summary>The configuration rendered from Git, or null if the manifests cannot be rendered.</summary>
    public abstract ServerFiles? DesiredFiles { get; }

    /// <summary>
    /// The configuration that the servers should run now. While a pod rollout is pending, it is rendered from Git for the existing pods.
    /// Null if only updated pods can read the configuration.
    /// </summary>
    public abstract ServerFiles? Files { get; }

    /// <summary>
    /// The configuration from Git, rendered for the running version, shard count and retention. Null if it equals
    /// <see cref="DesiredFiles"/>.
    /// </summary>
    protected abstract ServerFiles? FilesForWhatRuns { get; }

    /// <summary>
    /// A configuration that combines the selected resources in Git with the last known good server manifest and its Secrets. Null unless a
    /// configuration was rejected.
    /// </summary>
    public abstract ServerFiles? Fallback { get; }

    /// <summary>The reason why the manifests in Git cannot be applied, and the remediation. Null if there is no error.</summary>
    public abstract (string Reason, string Remediation)? RenderingFault { get; }

    /// <summary>A blocker if prometheus-operator must release the cluster before this operator can act, otherwise null.</summary>
    public abstract Blocker? OtherOperatorBlocker { get; }

    /// <summary>The hash of the manifest's spec. This hash is stable across operator versions.</summary>
    public abstract string DesiredHash { get; }

    /// <summary>Returns the hash of a shard's rendered workload, excluding the replica count.</summary>
    public abstract string SetHash(int shard);

    /// <summary>Returns the hash of all settings whose change requires a restart of the shard's pods.</summary>
    public abstract string TemplateHash(int shard);

    public abstract string DisruptionBudgetHash(int shard);

    /// <summary>The hash of the rendered governing Service.</summary>
    public abstract string ServiceHash { get; }

    /// <summary>Whether this operator rendered the live governing Service, either in an older version or for another cluster.</summary>
    public virtual bool IsServiceOfOurs => false;

    /// <summary>The PVC template for the replicas, or null if they use ephemeral storage.</summary>
    public abstract ClaimTemplate? Claim { get; }

    public abstract string ServiceName { get; }

    public virtual string PodManagement => "Parallel";

    /// <summary>Returns the expected state of a shard's workload after it is applied.</summary>
    public abstract ShardSetLive SetAfter(int shard, int replicas, string uid);

    /// <summary>Returns whether a server runs the configuration that is published for its shard.</summary>
    public abstract bool RunsPublished(ShardLive shard, ReplicaLive replica);

    /// <summary>Returns whether a server has read the published configuration but has not fully activated it yet.</summary>
    public virtual bool IsLoading(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>Returns whether Kubernetes stores exactly these files. Leftover files of removed shards are ignored.</summary>
    public abstract bool IsPublished(ServerFiles files);

    /// <summary>
    /// Returns whether the operator has published a different configuration. Manually edited or deleted objects are ignored.
    /// </summary>
    public virtual bool HasPublishedOtherThan(ServerFiles files) => Published is { } digest && digest != files.Digest;

    /// <summary>
    /// Returns whether a new pod can start without data loss on a configuration that was rendered for a different pod template.
    /// </summary>
    public virtual bool CanStartWith(ServerFiles files) => true;

    /// <summary>Returns the shards whose published configuration differs from the given files.</summary>
    public abstract ImmutableArray<int> Differing(ServerFiles files, IEnumerable<int> shards);

    /// <summary>Returns the number of shards for which the files were rendered.</summary>
    public abstract int ShardsIn(ServerFiles files);

    /// <summary>Returns whether pods with the given layout mount all of the files.</summary>
    public virtual bool CanRead(FileLayout layout, ServerFiles files) => true;

    /// <summary>Returns a digest of each manifest's contribution to the files, keyed by name (see <see cref="SuspectParts"/>).</summary>
    public abstract ImmutableSortedDictionary<string, string> PartsOf(ServerFiles files);

    /// <summary>The permanent data losses that the desired change would cause.</summary>
    public virtual ImmutableArray<DataEffect> Losses => [];

    /// <summary>Returns a blocker that describes the data losses and explains how to approve them.</summary>
    public virtual Blocker NeedsApproval(ImmutableArray<DataEffect> losses, string digest) =>
        ApprovalRules.Needed(Desired.Source, losses, digest);

    /// <summary>Returns whether a replica can load the files without dropping work that no other replica performs.</summary>
    public virtual bool CanLoad(ShardLive shard, ReplicaLive replica, ServerFiles files) => true;

    /// <summary>Returns whether a replica that is not serving yet may still take over work from other shards.</summary>
    public virtual bool IsSomebodyToCome(ServerFiles files) => false;

    /// <summary>Returns whether a server was started with a manually edited copy of the published configuration.</summary>
    public virtual bool HasReadAnEdit(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>Returns whether a replica is serving and can cover the work of the other replicas in its shard.</summary>
    public virtual bool HasCaughtUp(ReplicaLive replica) => Serves(replica) && replica.HasBeenReady && replica.Server!.HasSettled;

    /// <summary>Whether users delete outdated pods manually.</summary>
    public virtual bool IsRestartedByHand => false;

    /// <summary>
    /// Returns whether the planner skips a replica. A per-node agent on an unresponsive node is skipped, because other agents do not share
    /// its work.
    /// </summary>
    public bool IsPassedOver(ReplicaLive replica) => Desired.OnEachNode && replica.IsNodeSilent;

    /// <summary>Returns whether a replica is fully operational, so that the planner does not need to wait for it.</summary>
    public virtual bool IsAtWork(ReplicaLive replica) => Serves(replica);

    /// <summary>
    /// Returns whether a shard needs a PodDisruptionBudget. A single replica gets no budget, so that it can be evicted. Pods that have
    /// another owner's budget are skipped, because Kubernetes refuses to evict a pod that has two budgets. A shard keeps its budget until a
    /// scale-down to one replica takes place, because the approval may take days.
    /// </summary>
    public bool WantsDisruptionBudget(ShardLive shard) =>
        (Desired.Replicas > 1 || (shard.DisruptionBudgetHash is not null && (shard.Set?.Replicas ?? shard.Replicas.Length) > 1))
        && !Desired.OnEachNode
        && !Desired.IsLeaving(shard)
        && Live is { ServesDisruptionBudgets: true, HasOtherBudget: false };

    /// <summary>Returns the number of replicas that a shard should have now.</summary>
    public virtual int ReplicasOf(ShardLive shard) => Desired.ReplicasOf(shard);

    /// <summary>Compares the first updated replica with the outdated replicas. Returns null if the rollout can continue.</summary>
    public virtual Decision<ServerStep>? JudgeFirst(ShardLive shard) => null;

    /// <summary>Returns a blocker if outdated replicas are at risk while they wait for their restart, otherwise null.</summary>
    public virtual Decision<ServerStep>? JudgeWait() => null;

    /// <summary>Creates the domain-specific step that restarts a replica.</summary>
    public abstract ServerStep.Restart Restart(ShardLive shard, ReplicaLive replica);

    /// <summary>Creates the domain-specific step that applies a shard's workload.</summary>
    public abstract ServerStep.ApplySet ApplySet(int shard, int replicas, bool isNew);

    /// <summary>Whether the domain has additional state to store, even if the configuration is already confirmed.</summary>
    protected virtual bool IsMoreToRemember => false;

    /// <summary>Returns the state to store after the replicas have loaded a configuration.</summary>
    /// <param name="isAllSo">Whether every replica is responsive and the desired state is fully applied.</param>
    public virtual ServersLive Remember(ServerFiles files, bool isAllSo, DateTimeOffset now)
    {
        var loaded = Live with { Confirmed = files, Rejected = IsRejected ? Live.Rejected : null };
        return isAllSo ? loaded with { Held = null, Reached = DesiredHash } : loaded;
    }

    public virtual ServerNames Names => Live.Names;

    public string? Published => Live.PublishedDigest;

    /// <summary>
    /// The configurations rendered from Git, both for the desired pods and for the existing pods. Callers must check every variant, because
    /// a rejection can change which variant is current.
    /// </summary>
    public IEnumerable<ServerFiles> FilesOfGit =>
        new[] { Files, DesiredFiles, FilesForWhatRuns }.OfType<ServerFiles>().DistinctBy(files => files.Digest);

    /// <summary>Whether a server has rejected any variant of the configuration in Git.</summary>
    public bool IsRejected => FilesOfGit.Any(IsKnownAsRefused);

    /// <summary>Returns whether pods with the current or desired template have rejected the files, and no retry is due.</summary>
    public bool IsKnownAsRefused(ServerFiles files) =>
        Live.Rejected is { IsDueAgain: false } rejected
        && (rejected.Digest == files.Digest || rejected.Fallback == files.Digest)
        && (rejected.Template is null || rejected.Template == PodsTemplate || rejected.Template == TemplateHash(0));

    /// <summary>
    /// The template hash of the first shard. It represents all shards, because their templates differ only in the shard number.
    /// </summary>
    public string PodsTemplate => Live.Shard(0)?.Set?.TemplateHash ?? TemplateHash(0);

    /// <summary>Whether some shards already use the desired pod template and other shards do not.</summary>
    public bool IsHalfApplied => Active.Select(IsTemplateAsAsked).Distinct().Count() > 1;

    /// <summary>The indexes of the desired shards.</summary>
    public IEnumerable<int> ActiveShards => Enumerable.Range(0, Desired.Shards);

    /// <summary>The shards that have a workload, including removed shards that are retained for queries.</summary>
    public IEnumerable<ShardLive> Running => Live.Shards.Where(shard => shard.Set is not null);

    /// <summary>The desired shards that have a workload.</summary>
    public IEnumerable<ShardLive> Active => Running.Where(shard => shard.Index < Desired.Shards);

    /// <summary>
    /// The shards that are not being removed. A shard that is being removed runs unchanged until other shards take over its work.
    /// </summary>
    private IEnumerable<ShardLive> Staying => Running.Where(shard => !Desired.IsLeaving(shard));

    /// <summary>
    /// The replicas that match their current pod template and are not terminating. A replica with a pending restart request is included.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Current =>
        Replicas(
            Staying,
            (shard, replica) => !replica.Terminating && !IsPassedOver(replica) && replica.TemplateHash == shard.Set!.TemplateHash
        );

    /// <summary>
    /// The replicas that read the published configuration. Pods created by another operator are excluded, because they read that operator's
    /// files. A shard may have no workload, for example if the replacement workload was rejected.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Readers =>
        Replicas(
            Live.Shards.Where(shard => !Desired.IsLeaving(shard) && shard.Set is not { IsOthers: true }),
            (_, replica) => replica is { Terminating: false, IsNodeSilent: false, TemplateHash: not null }
        );

    /// <summary>The replicas that are due for a restart.</summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Outdated =>
        Replicas(
            Staying,
            (shard, replica) =>
                !replica.Terminating && !IsPassedOver(replica) && replica.Ordinal < shard.Set!.Replicas && IsOutdated(shard, replica)
        );

    private static bool IsOutdated(ShardLive shard, ReplicaLive replica) =>
        replica.IsRestartDue || replica.TemplateHash != shard.Set!.TemplateHash;

    /// <summary>Whether the current manifest has been fully applied at some point since it last changed.</summary>
    public bool IsReached => Live.Reached is { } reached && reached == DesiredHash;

    /// <summary>Returns whether a workload was applied from the current manifest.</summary>
    protected virtual bool IsAppliedAsAsked(ShardSetLive set) => IsReached;

    /// <summary>
    /// Returns whether a shard's workload matches the desired state. A rendering difference between operator versions counts only if the
    /// manifest opts in. Otherwise, that difference is applied with the next change to the manifest. A shard that is being removed always
    /// matches.
    /// </summary>
    public bool IsAsAsked(ShardLive shard) =>
        Desired.IsLeaving(shard)
        || (
            shard.Set is { } set
            && set.Replicas == ReplicasOf(shard)
            && (IsUnchanged(set) || (set.Hash == SetHash(shard.Index) && set.TemplateHash == TemplateHash(shard.Index)))
        );

    /// <summary>
    /// Returns whether a shard's pod template matches the desired state. Rendering differences are treated as in <c>IsAsAsked</c>.
    /// </summary>
    public bool IsTemplateAsAsked(ShardLive shard) =>
        shard.Set is { } set && (IsUnchanged(set) || set.TemplateHash == TemplateHash(shard.Index));

    private bool IsUnchanged(ShardSetLive set) => IsAppliedAsAsked(set) && !Desired.RollsForRendering && set.Layout.Covers(Desired.Layout);

    /// <summary>
    /// The configuration to publish, which is the fallback if the configuration in Git was rejected. Null if there is no configuration left
    /// to try.
    /// </summary>
    public ServerFiles? FilesToPublish
    {
        get
        {
            var files = IsRejected ? Fallback : Files;
            return files is null || IsKnownAsRefused(files) ? null : files;
        }
    }

    /// <summary>The configuration that every server should load. Null while a different configuration is about to be published.</summary>
    public ServerFiles? FilesToLoad
    {
        get
        {
            if (FilesToPublish is { } files && IsPublished(files))
            {
                return files;
            }

            return Live.Confirmed is { } confirmed && IsPublished(confirmed) ? confirmed : null;
        }
    }

    /// <summary>
    /// Whether the desired state is fully applied, and its configuration and related state are stored as last known good.
    /// </summary>
    public bool IsConfirmed => Live.Confirmed?.Digest == DesiredFiles!.Digest && IsReached && !IsMoreToRemember;

    public string Replica(ShardLive shard, ReplicaLive replica) => replica.PodName ?? Names.Pod(shard.Index, replica.Ordinal);

    /// <summary>
    /// Returns a replica's availability. The server's own status takes precedence over Kubernetes readiness, which can be false because of
    /// a slow probe or another failing container.
    /// </summary>
    public static Availability StateOf(ReplicaLive replica) =>
        replica switch
        {
            { Terminating: true } => Availability.Down,
            { Server: { } server } => server.Ready ? Availability.Serving : Availability.Down,
            _ => replica.Ready ? Availability.Silent : Availability.Down,
        };

    /// <summary>Returns whether a replica is serving, regardless of its pod's readiness.</summary>
    public static bool Serves(ReplicaLive replica) => replica is { Terminating: false, Server.Ready: true };

    /// <summary>Returns whether a replica is serving and its pod is ready to receive Service traffic.</summary>
    public static bool IsReady(ReplicaLive replica) => Serves(replica) && replica is { Ready: true, IsPodReady: true };

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Replicas(
        IEnumerable<ShardLive> shards,
        Func<ShardLive, ReplicaLive, bool> isMeant
    ) => shards.SelectMany(shard => shard.Replicas.Where(replica => isMeant(shard, replica)).Select(replica => (shard, replica)));
}
