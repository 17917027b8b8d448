using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

/// <summary>
/// Compares the desired state of a cluster with its live state, for use by planner rules, steps and reports. The methods and properties
/// have no side effects. Prometheus and Alertmanager each define a subclass that compares their own files, pods and processes.
/// </summary>
public abstract class ServerComparison
{
    public abstract ServersDesired Desired { get; }

    public abstract ServersLive Live { get; }

    public abstract ServerMessages Words { get; }

    /// <summary>The configuration rendered from Git, or null if the manifests cannot be rendered.</summary>
    public abstract ServerFiles? DesiredFiles { get; }

    /// <summary>
    /// The configuration that the servers should run now. While a pod rollout is pending, the configuration from Git is rendered in a form
    /// that the existing pods can load. Null if the existing pods cannot load the configuration in any form.
    /// </summary>
    public abstract ServerFiles? Files { get; }

    /// <summary>
    /// The configuration from Git, rendered for the version, shard count and retention that the servers currently use. Null if the result
    /// equals <see cref="DesiredFiles"/>.
    /// </summary>
    protected abstract ServerFiles? FilesForWhatRuns { get; }

    /// <summary>
    /// The configuration to try after a server rejects the configuration from Git. The fallback uses the current monitors and other
    /// selected resources from Git. It takes all other settings from the last known good Prometheus or Alertmanager manifest and that
    /// manifest's Secrets. Null unless a configuration was rejected.
    /// </summary>
    public abstract ServerFiles? Fallback { get; }

    /// <summary>The reason why the manifests in Git cannot be applied, and the remediation. Null if there is no error.</summary>
    public abstract (string Reason, string Remediation)? RenderingFault { get; }

    /// <summary>The blocker to report while prometheus-operator still manages the cluster, otherwise null.</summary>
    public abstract Blocker? OtherOperatorBlocker { get; }

    /// <summary>The hash of the manifest's spec. The hash does not change when the operator is upgraded.</summary>
    public abstract string DesiredHash { get; }

    /// <summary>Returns the hash of a shard's rendered workload, excluding the replica count.</summary>
    public abstract string SetHash(int shard);

    /// <summary>
    /// Returns the hash of the shard's pod template. The hash covers every setting that can be changed only by restarting the pods.
    /// </summary>
    public abstract string TemplateHash(int shard);

    /// <summary>The version that the manifest requires, in the format of <see cref="ShardSetLive.Version"/>.</summary>
    public abstract string DesiredVersion { get; }

    /// <summary>The last version that was fully rolled out, or null if no rollout has finished yet.</summary>
    public abstract string? KeptVersion { get; }

    public abstract string DisruptionBudgetHash(int shard);

    /// <summary>The hash of the rendered governing Service.</summary>
    public abstract string ServiceHash { get; }

    /// <summary>
    /// True if this operator created the live governing Service. The Service may come from an older operator version or from another
    /// cluster's manifest.
    /// </summary>
    public virtual bool IsServiceOfOurs => false;

    /// <summary>The PVC template for the replicas, or null if they use ephemeral storage.</summary>
    public abstract ClaimTemplate? Claim { get; }

    public abstract string ServiceName { get; }

    public virtual string PodManagement => "Parallel";

    /// <summary>Returns the state that a shard's workload is expected to have after the operator applies it.</summary>
    public abstract ShardSetLive SetAfter(int shard, int replicas, string uid);

    /// <summary>Returns whether a server runs the configuration that is published for its shard.</summary>
    public abstract bool RunsPublished(ShardLive shard, ReplicaLive replica);

    /// <summary>Returns whether a server has read the published configuration but has not fully activated it yet.</summary>
    public virtual bool IsLoading(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>
    /// Returns true if the configuration that is stored in Kubernetes is identical to the given files. Leftover files of removed shards are
    /// ignored.
    /// </summary>
    public abstract bool IsPublished(ServerFiles files);

    /// <summary>
    /// Returns true if the operator has published a configuration other than <c>files</c>. Manual edits and deletions of the objects do not
    /// count.
    /// </summary>
    public virtual bool HasPublishedOtherThan(ServerFiles files) => Published is { } digest && digest != files.Digest;

    /// <summary>
    /// Returns true if a new pod can start with the given configuration without losing data. The configuration may have been rendered for a
    /// different pod template.
    /// </summary>
    public virtual bool CanStartWith(ServerFiles files) => true;

    /// <summary>Returns the shards whose published configuration differs from the given files.</summary>
    public abstract ImmutableArray<int> Differing(ServerFiles files, IEnumerable<int> shards);

    /// <summary>Returns the number of shards for which the files were rendered.</summary>
    public abstract int ShardsIn(ServerFiles files);

    /// <summary>Returns true if pods with the given layout mount every ConfigMap and Secret that the configuration files need.</summary>
    public virtual bool CanRead(FileLayout layout, ServerFiles files) => true;

    /// <summary>
    /// Returns a digest of each manifest's contribution to the files, keyed by name (see <see cref="SuspectResources"/>).
    /// </summary>
    public abstract ImmutableSortedDictionary<string, string> GetResourceDigests(ServerFiles files);

    /// <summary>The permanent data losses that the desired change would cause.</summary>
    public virtual ImmutableArray<DataEffect> Losses => [];

    /// <summary>Returns a blocker that describes the data losses and explains how to approve them.</summary>
    public virtual Blocker NeedsApproval(ImmutableArray<DataEffect> losses, string digest) =>
        ApprovalRules.Needed(Desired.Source, losses, digest);

    /// <summary>
    /// Returns true if a replica can load the files safely. Loading is unsafe if the replica would drop scrape targets, or other work, that
    /// no other replica has taken over.
    /// </summary>
    public virtual bool CanLoad(ShardLive shard, ReplicaLive replica, ServerFiles files) => true;

    /// <summary>Returns whether a replica that is not serving yet may still take over work from other shards.</summary>
    public virtual bool HasPendingReplica(ServerFiles files) => false;

    /// <summary>Returns whether a server was started with a manually edited copy of the published configuration.</summary>
    public virtual bool HasReadAnEdit(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>Returns true if a replica is serving and has run long enough to cover for the other replicas in its shard.</summary>
    public virtual bool HasCaughtUp(ReplicaLive replica) => Serves(replica) && replica.HasBeenReady && replica.Server!.HasSettled;

    /// <summary>True if users must delete outdated pods manually, as with the <c>OnDelete</c> update strategy.</summary>
    public virtual bool IsRestartedByHand => false;

    /// <summary>
    /// Returns true if the replica is a DaemonSet agent on an unresponsive node. The planner ignores such an agent, because agents on other
    /// nodes do not share its work.
    /// </summary>
    public bool IsPassedOver(ReplicaLive replica) => Desired.OnEachNode && replica.IsNodeSilent;

    /// <summary>Returns whether a replica is fully operational, so that the planner does not need to wait for it.</summary>
    public virtual bool IsOperational(ReplicaLive replica) => Serves(replica);

    /// <summary>
    /// Returns true if a shard needs a PodDisruptionBudget. A shard with one replica gets no budget, so that the replica can be evicted. A
    /// shard also gets no budget if a third-party budget selects its pods, because Kubernetes refuses to evict a pod that has two budgets.
    /// A shard that is waiting to be scaled down to one replica keeps its budget, because the scale-down may wait days for an approval.
    /// </summary>
    public bool WantsDisruptionBudget(ShardLive shard) =>
        (Desired.Replicas > 1 || (shard.DisruptionBudgetHash is not null && (shard.Set?.Replicas ?? shard.Replicas.Length) > 1))
        && !Desired.OnEachNode
        && !Desired.IsLeaving(shard)
        && Live is { ServesDisruptionBudgets: true, HasOtherBudget: false };

    /// <summary>Returns the number of replicas that a shard should have now.</summary>
    public virtual int ReplicasOf(ShardLive shard) => Desired.ReplicasOf(shard);

    /// <summary>
    /// Checks whether a rollout may continue, by comparing the first updated replica with the outdated replicas. Returns null if the
    /// rollout can continue.
    /// </summary>
    public virtual Decision<ServerStep>? JudgeFirst(ShardLive shard) => null;

    /// <summary>Returns a blocker if outdated replicas are at risk while they wait for their restart, otherwise null.</summary>
    public virtual Decision<ServerStep>? JudgeWait() => null;

    /// <summary>Creates the Prometheus or Alertmanager step that restarts a replica.</summary>
    public abstract ServerStep.Restart Restart(ShardLive shard, ReplicaLive replica);

    /// <summary>Creates the Prometheus or Alertmanager step that applies a shard's workload.</summary>
    public abstract ServerStep.ApplySet ApplySet(int shard, int replicas, bool isNew);

    /// <summary>
    /// True if the subclass has Prometheus-specific or Alertmanager-specific state that still has to be stored. This can happen even if the
    /// configuration is already stored as last known good.
    /// </summary>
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
    /// All variants of the configuration in Git. There are separate variants for the desired pods and for the existing pods. Callers must
    /// check every variant, because the operator may switch to another variant after a server rejects one.
    /// </summary>
    public IEnumerable<ServerFiles> FilesOfGit =>
        new[] { Files, DesiredFiles, FilesForWhatRuns }.OfType<ServerFiles>().DistinctBy(files => files.Digest);

    /// <summary>Whether a server has rejected any variant of the configuration in Git.</summary>
    public bool IsRejected => FilesOfGit.Any(IsKnownAsRefused);

    /// <summary>
    /// Returns true if a server has rejected the given configuration and no retry is due. A rejection by pods that used neither the current
    /// nor the desired pod template is ignored.
    /// </summary>
    public bool IsKnownAsRefused(ServerFiles files) =>
        Live.Rejected is { IsDueAgain: false } rejected
        && (rejected.Digest == files.Digest || rejected.Fallback == files.Digest)
        && (
            rejected.Template is null
            || Staying.Any(shard => shard.Set!.TemplateHash == rejected.Template)
            || ActiveShards.Any(shard => TemplateHash(shard) == rejected.Template)
        );

    /// <summary>
    /// The pod template hash of the first shard. This hash represents all shards, because their templates differ only in the shard number.
    /// </summary>
    public string PodsTemplate => Live.Shard(0)?.Set?.TemplateHash ?? TemplateHash(0);

    /// <summary>The indexes of the desired shards.</summary>
    public IEnumerable<int> ActiveShards => Enumerable.Range(0, Desired.Shards);

    /// <summary>The shards that have a workload, including removed shards that are retained for queries.</summary>
    public IEnumerable<ShardLive> Running => Live.Shards.Where(shard => shard.Set is not null);

    /// <summary>The desired shards that have a workload.</summary>
    public IEnumerable<ShardLive> Active => Running.Where(shard => shard.Index < Desired.Shards);

    /// <summary>
    /// The shards that have a workload and are not being removed. The operator does not change a shard that is being removed until other
    /// shards have taken over its scrape targets.
    /// </summary>
    private IEnumerable<ShardLive> Staying => Running.Where(shard => !Desired.IsLeaving(shard));

    /// <summary>
    /// The replicas that match their shard's current pod template and are not terminating. The result includes replicas with a pending
    /// restart request.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Current =>
        Replicas(
            Staying,
            (shard, replica) => !replica.Terminating && !IsPassedOver(replica) && replica.TemplateHash == shard.Set!.TemplateHash
        );

    /// <summary>
    /// The replicas that read the configuration that this operator publishes. Pods created by another operator are excluded, because they
    /// read that operator's files. The result can include a shard that has no StatefulSet, for example if the API server rejected the
    /// replacement StatefulSet.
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

    /// <summary>
    /// True if the operator has completed the rollout of the current manifest. The result remains true if the cluster drifts afterward.
    /// </summary>
    public bool IsReached => Live.Reached is { } reached && reached == DesiredHash;

    /// <summary>Returns true if the operator used the current manifest when it last applied the StatefulSet or DaemonSet.</summary>
    protected virtual bool IsAppliedAsDesired(ShardSetLive set) => IsReached;

    /// <summary>
    /// Returns true if a shard's StatefulSet or DaemonSet matches the desired state. Differences that result only from an operator upgrade
    /// are ignored, unless the manifest sets the rollout policy to <c>Always</c>. The operator applies such differences with the next
    /// change to the manifest. Always returns true for a shard that is being removed.
    /// </summary>
    public bool IsAsDesired(ShardLive shard) =>
        Desired.IsLeaving(shard)
        || (
            shard.Set is { } set
            && set.Replicas == ReplicasOf(shard)
            && (IsUnchanged(set) || (set.Hash == SetHash(shard.Index) && set.TemplateHash == TemplateHash(shard.Index)))
        );

    /// <summary>
    /// Returns true if a shard's pod template matches the desired state. Differences that result only from an operator upgrade are treated
    /// as in <c>IsAsDesired</c>.
    /// </summary>
    public bool IsTemplateAsDesired(ShardLive shard) =>
        shard.Set is { } set && (IsUnchanged(set) || set.TemplateHash == TemplateHash(shard.Index));

    private bool IsUnchanged(ShardSetLive set) =>
        IsAppliedAsDesired(set) && !Desired.RollsForRendering && set.Layout.Covers(Desired.Layout);

    /// <summary>
    /// The configuration to publish. If a server rejected the configuration in Git, this is <c>Fallback</c>. Null if there is no
    /// configuration left to try.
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
    /// True if the desired state is fully applied, and the operator has stored the configuration and related state as last known good.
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
