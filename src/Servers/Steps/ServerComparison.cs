using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

/// <summary>
/// One desired and one live state side by side, in the terms that rules, steps and reports share. Pure. A domain derives its own, and says
/// there how its files, pods and processes are compared.
/// </summary>
public abstract class ServerComparison
{
    public abstract ServersDesired Desired { get; }

    public abstract ServersLive Live { get; }

    public abstract ServerMessages Words { get; }

    /// <summary>The files that git asks for. Null if none can be made of its documents.</summary>
    public abstract ServerFiles? DesiredFiles { get; }

    /// <summary>
    /// The files that processes are to run now. While a change of the pods waits, they are what git says for the pods that run. Null while
    /// only pods that are changed first can read them.
    /// </summary>
    public abstract ServerFiles? Files { get; }

    /// <summary>What git says for the release, the shards and the retention that run. Null if that is <see cref="DesiredFiles"/>.</summary>
    protected abstract ServerFiles? FilesForWhatRuns { get; }

    /// <summary>
    /// What git says of monitors, rules or receivers, with the servers' own document and its Secrets as they were last at work. Null while
    /// nothing is refused.
    /// </summary>
    public abstract ServerFiles? Fallback { get; }

    /// <summary>Why nothing is done with what git says, and the remediation. Null if nothing is wrong.</summary>
    public abstract (string Reason, string Remediation)? RenderingFault { get; }

    /// <summary>What prometheus-operator has to do before anything is done here. Null if nothing.</summary>
    public abstract Blocker? OtherOperatorBlocker { get; }

    /// <summary>Hash of everything that the document says. No version of this operator changes it.</summary>
    public abstract string DesiredHash { get; }

    /// <summary>Hash of a shard's set as it would be rendered, without the number of replicas.</summary>
    public abstract string SetHash(int shard);

    /// <summary>Hash of everything that the pods of a shard would have to be restarted for.</summary>
    public abstract string TemplateHash(int shard);

    public abstract string DisruptionBudgetHash(int shard);

    /// <summary>Hash of the governing Service as it would be rendered.</summary>
    public abstract string ServiceHash { get; }

    /// <summary>Whether an earlier version of this operator, or a neighbour, has rendered the governing Service like this.</summary>
    public virtual bool IsServiceOfOurs => false;

    /// <summary>The volume of each replica. Null if data is in the pod and goes with it.</summary>
    public abstract ClaimTemplate? Claim { get; }

    public abstract string ServiceName { get; }

    public virtual string PodManagement => "Parallel";

    /// <summary>What a shard's set would be once it is applied.</summary>
    public abstract ShardSetLive SetAfter(int shard, int replicas, string uid);

    /// <summary>Whether a process runs the files that are published for its shard.</summary>
    public abstract bool RunsPublished(ShardLive shard, ReplicaLive replica);

    /// <summary>A process has read what is published, and not all of it is in force yet.</summary>
    public virtual bool IsLoading(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>Whether files are in Kubernetes as they are. What is there for shards beyond theirs does not matter.</summary>
    public abstract bool IsPublished(ServerFiles files);

    /// <summary>Whether other files than these were written. An object that somebody has edited or deleted does not count.</summary>
    public virtual bool HasPublishedOtherThan(ServerFiles files) => Published is { } digest && digest != files.Digest;

    /// <summary>Whether a pod that its set makes now loses nothing if it starts with files that were made for other pods.</summary>
    public virtual bool CanStartWith(ServerFiles files) => true;

    /// <summary>Returns the shards whose configuration is not what these files say.</summary>
    public abstract ImmutableArray<int> Differing(ServerFiles files, IEnumerable<int> shards);

    /// <summary>The number of shards that files are for.</summary>
    public abstract int ShardsIn(ServerFiles files);

    /// <summary>Whether pods with a layout can read all of these files.</summary>
    public virtual bool CanRead(FileLayout layout, ServerFiles files) => true;

    /// <summary>What each document gives to files, as a digest by its name (<see cref="SuspectParts"/>).</summary>
    public abstract ImmutableSortedDictionary<string, string> PartsOf(ServerFiles files);

    /// <summary>What is lost for ever by what git asks for.</summary>
    public virtual ImmutableArray<DataEffect> Losses => [];

    /// <summary>Says what is lost, and how to approve that.</summary>
    public virtual Blocker NeedsApproval(ImmutableArray<DataEffect> losses, string digest) =>
        ApprovalRules.Needed(Desired.Source, losses, digest);

    /// <summary>Whether a replica can load files now: nothing may be left undone that only it does.</summary>
    public virtual bool CanLoad(ShardLive shard, ReplicaLive replica, ServerFiles files) => true;

    /// <summary>Whether somebody who takes over the work of others may still come.</summary>
    public virtual bool IsSomebodyToCome(ServerFiles files) => false;

    /// <summary>A process bears what was written, and shows that it was started with somebody's edit of it.</summary>
    public virtual bool HasReadAnEdit(ShardLive shard, ReplicaLive replica) => false;

    /// <summary>It serves, and can do the work of the other replicas of its shard.</summary>
    public virtual bool HasCaughtUp(ReplicaLive replica) => Serves(replica) && replica.HasBeenReady && replica.Server!.HasSettled;

    /// <summary>Somebody deletes outdated pods by hand.</summary>
    public virtual bool IsRestartedByHand => false;

    /// <summary>Whether nobody waits for a replica, since its node is silent and no other replica does the same work.</summary>
    public bool IsPassedOver(ReplicaLive replica) => Desired.OnEachNode && replica.IsNodeSilent;

    /// <summary>Whether a replica does all that it is for, so that nobody has to wait for it.</summary>
    public virtual bool IsAtWork(ReplicaLive replica) => Serves(replica);

    /// <summary>
    /// One replica alone could never be evicted, and Kubernetes evicts no pod that has two budgets. Several keep the one that they have
    /// until one replica is left: an approval for that may take days.
    /// </summary>
    public bool WantsDisruptionBudget(ShardLive shard) =>
        (Desired.Replicas > 1 || (shard.DisruptionBudgetHash is not null && (shard.Set?.Replicas ?? shard.Replicas.Length) > 1))
        && !Desired.OnEachNode
        && !Desired.IsLeaving(shard)
        && Live is { ServesDisruptionBudgets: true, HasOtherBudget: false };

    /// <summary>The number of replicas that a shard is to have now.</summary>
    public virtual int ReplicasOf(ShardLive shard) => Desired.ReplicasOf(shard);

    /// <summary>Compares the first replica of the new template with the others. Null if nothing is against restarting these.</summary>
    public virtual Decision<ServerStep>? JudgeFirst(ShardLive shard) => null;

    /// <summary>Returns a blocker if outdated replicas are at risk while they wait for their restart, otherwise null.</summary>
    public virtual Decision<ServerStep>? JudgeWait() => null;

    /// <summary>Restarts a replica, in the domain's words.</summary>
    public abstract ServerStep.Restart Restart(ShardLive shard, ReplicaLive replica);

    /// <summary>Applies the set of a shard, in the domain's words.</summary>
    public abstract ServerStep.ApplySet ApplySet(int shard, int replicas, bool isNew);

    /// <summary>Whether more has to be written down than that the files are in force.</summary>
    protected virtual bool IsMoreToRemember => false;

    /// <summary>Returns what is remembered once replicas have loaded files.</summary>
    /// <param name="isAllSo">Every replica answers, and everything that git asks for is in force.</param>
    public virtual ServersLive Remember(ServerFiles files, bool isAllSo, DateTimeOffset now)
    {
        var loaded = Live with { Confirmed = files, Rejected = IsRejected ? Live.Rejected : null };
        return isAllSo ? loaded with { Held = null, Reached = DesiredHash } : loaded;
    }

    public virtual ServerNames Names => Live.Names;

    public string? Published => Live.PublishedDigest;

    /// <summary>
    /// What git says, once with everything that it asks for and once for the pods that exist. A refusal itself may change which of them is
    /// to run now.
    /// </summary>
    public IEnumerable<ServerFiles> FilesOfGit =>
        new[] { Files, DesiredFiles, FilesForWhatRuns }.OfType<ServerFiles>().DistinctBy(files => files.Digest);

    /// <summary>What git says has been refused, in either form.</summary>
    public bool IsRejected => FilesOfGit.Any(IsKnownAsRefused);

    /// <summary>Pods of the template that runs, or of the one that git asks for, have refused them.</summary>
    public bool IsKnownAsRefused(ServerFiles files) =>
        Live.Rejected is { IsDueAgain: false } rejected
        && (rejected.Digest == files.Digest || rejected.Fallback == files.Digest)
        && (rejected.Template is null || rejected.Template == PodsTemplate || rejected.Template == TemplateHash(0));

    /// <summary>The template hash of the first shard. It stands for all, since their templates differ only in the shard's number.</summary>
    public string PodsTemplate => Live.Shard(0)?.Set?.TemplateHash ?? TemplateHash(0);

    /// <summary>Some shards' pods are made from what git asks for now, and others' are not yet.</summary>
    public bool IsHalfApplied => Active.Select(IsTemplateAsAsked).Distinct().Count() > 1;

    /// <summary>The shards that git wants.</summary>
    public IEnumerable<int> ActiveShards => Enumerable.Range(0, Desired.Shards);

    /// <summary>Shards that have a set, also those that are only kept for queries.</summary>
    public IEnumerable<ShardLive> Running => Live.Shards.Where(shard => shard.Set is not null);

    /// <summary>Shards that git wants and that have a set.</summary>
    public IEnumerable<ShardLive> Active => Running.Where(shard => shard.Index < Desired.Shards);

    /// <summary>Replicas of removed shards do what they did until they end, which is when others do it.</summary>
    private IEnumerable<ShardLive> Staying => Running.Where(shard => !Desired.IsLeaving(shard));

    /// <summary>
    /// Replicas that are what their set makes now, and not on their way out. One that is restarted on request counts until then.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Current =>
        Replicas(
            Staying,
            (shard, replica) => !replica.Terminating && !IsPassedOver(replica) && replica.TemplateHash == shard.Set!.TemplateHash
        );

    /// <summary>
    /// Replicas that read what is published: those that another operator has made read its files. Their set may be missing, as while the
    /// next one is refused.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Readers =>
        Replicas(
            Live.Shards.Where(shard => !Desired.IsLeaving(shard) && shard.Set is not { IsOthers: true }),
            (_, replica) => replica is { Terminating: false, IsNodeSilent: false, TemplateHash: not null }
        );

    /// <summary>Replicas that are due for a restart.</summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Outdated =>
        Replicas(
            Staying,
            (shard, replica) =>
                !replica.Terminating && !IsPassedOver(replica) && replica.Ordinal < shard.Set!.Replicas && IsOutdated(shard, replica)
        );

    private static bool IsOutdated(ShardLive shard, ReplicaLive replica) =>
        replica.IsRestartDue || replica.TemplateHash != shard.Set!.TemplateHash;

    /// <summary>Everything that git asks for was in force before, and it asks for nothing else since.</summary>
    public bool IsReached => Live.Reached is { } reached && reached == DesiredHash;

    /// <summary>A set was applied for what the document says now.</summary>
    protected virtual bool IsAppliedAsAsked(ShardSetLive set) => IsReached;

    /// <summary>
    /// Whether a shard's set is what git asks for. That this version of the operator would render the same document differently counts only
    /// if the document says so, and is applied with its next change. Nothing is asked of a shard whose replicas leave.
    /// </summary>
    public bool IsAsAsked(ShardLive shard) =>
        Desired.IsLeaving(shard)
        || (
            shard.Set is { } set
            && set.Replicas == ReplicasOf(shard)
            && (IsUnchanged(set) || (set.Hash == SetHash(shard.Index) && set.TemplateHash == TemplateHash(shard.Index)))
        );

    /// <summary>Whether the pods that a shard's set makes are what git asks for; as above.</summary>
    public bool IsTemplateAsAsked(ShardLive shard) =>
        shard.Set is { } set && (IsUnchanged(set) || set.TemplateHash == TemplateHash(shard.Index));

    private bool IsUnchanged(ShardSetLive set) => IsAppliedAsAsked(set) && !Desired.RollsForRendering && set.Layout.Covers(Desired.Layout);

    /// <summary>What is to be published. While git's files are refused, that is their fallback. Null if there is nothing to try.</summary>
    public ServerFiles? FilesToPublish
    {
        get
        {
            var files = IsRejected ? Fallback : Files;
            return files is null || IsKnownAsRefused(files) ? null : files;
        }
    }

    /// <summary>What every process is to load. Null while something else is about to be published.</summary>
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

    /// <summary>What git says is in force and remembered, with everything that belongs to it.</summary>
    public bool IsConfirmed => Live.Confirmed?.Digest == DesiredFiles!.Digest && IsReached && !IsMoreToRemember;

    public string Replica(ShardLive shard, ReplicaLive replica) => replica.PodName ?? Names.Pod(shard.Index, replica.Ordinal);

    /// <summary>
    /// A server's own word counts most. Its kubelet may find it unready since a probe was too slow, and its pod since another container
    /// fails.
    /// </summary>
    public static Availability StateOf(ReplicaLive replica) =>
        replica switch
        {
            { Terminating: true } => Availability.Down,
            { Server: { } server } => server.Ready ? Availability.Serving : Availability.Down,
            _ => replica.Ready ? Availability.Silent : Availability.Down,
        };

    /// <summary>Whether a replica does what replicas are for, be its pod ready or not.</summary>
    public static bool Serves(ReplicaLive replica) => replica is { Terminating: false, Server.Ready: true };

    /// <summary>Whether a replica serves, and Services lead to its pod.</summary>
    public static bool IsReady(ReplicaLive replica) => Serves(replica) && replica is { Ready: true, IsPodReady: true };

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Replicas(
        IEnumerable<ShardLive> shards,
        Func<ShardLive, ReplicaLive, bool> isMeant
    ) => shards.SelectMany(shard => shard.Replicas.Where(replica => isMeant(shard, replica)).Select(replica => (shard, replica)));
}
