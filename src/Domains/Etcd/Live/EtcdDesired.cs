using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>What is desired of one cluster, and where it stands in git.</summary>
/// <param name="NewIncarnation">The token to use if a record has to be created: drawn by the caller, since deciding is pure.</param>
public sealed record EtcdDesired(ClusterKey Cluster, OwnerId Owner, string Repository, AcceptedSpec Source, string NewIncarnation)
    : IDesired
{
    /// <summary>So many documents are remembered that were desired before.</summary>
    private const int Remembered = 8;

    /// <inheritdoc/>
    public string Commit => Source.Commit;

    /// <summary>It was read from git, and not from the record beside the cluster.</summary>
    public bool IsFromGit { get; init; } = true;

    /// <summary>
    /// Creates what is desired of a cluster whose document could not be used since the operator was started: the spec that was accepted
    /// last, and whatever git had suspended, put to sleep, deleted or approved stays so. Null where nothing was accepted.
    /// </summary>
    /// <param name="wasSuspended">Whether the cluster was suspended, where the record is of an operator that did not note it.</param>
    /// <param name="newIncarnation">As in the constructor.</param>
    public static EtcdDesired? FromRecord(
        ClusterKey cluster,
        OwnerId owner,
        string repository,
        EtcdRecord record,
        bool wasSuspended,
        string newIncarnation
    )
    {
        if (record.Accepted is not { } accepted)
        {
            return null;
        }

        var spec = accepted.Spec with
        {
            Suspend = record.Suspended ?? wasSuspended,
            Hibernate = record.Hibernates || accepted.Spec.Hibernate,

            // Only git's own word deletes data.
            DeleteVolumes = accepted.Spec.DeleteVolumes && record.Deleted is null,
        };
        return new(cluster, owner, repository, accepted with { Spec = spec }, newIncarnation)
        {
            IsFromGit = false,
            Tombstone = record is { Deleted.BeginsAnew: false } or { Import.IsGivenBack: true } ? record.Incarnation : null,
            Approvals = record.Successor is { Approval: var approval } ? [approval] : [],
        };
    }

    /// <summary>What this life of the operator has read from git of the cluster before, the newest first.</summary>
    public ImmutableArray<AcceptedSpec> Earlier { get; init; } = [];

    /// <summary>The other operator whose document it is, as its users call it; null where it is ours.</summary>
    public string? WrittenFor { get; init; }

    /// <summary>The same, with what was desired before it.</summary>
    public EtcdDesired After(EtcdDesired? before) =>
        before is not { IsFromGit: true }
            ? this
            : this with
            {
                Earlier =
                [
                    .. before
                        .Earlier.Prepend(before.Source)
                        .Where(earlier => earlier.BlobId != Source.BlobId)
                        .DistinctBy(earlier => earlier.BlobId)
                        .Take(Remembered),
                ],
            };

    /// <summary>What git says under a blob's id, as far as this life of the operator has read it; null where it has not.</summary>
    public EtcdSpec? SpecOf(string blobId) =>
        !IsFromGit || blobId.Length == 0 ? null : Earlier.Prepend(Source).FirstOrDefault(read => read.BlobId == blobId)?.Spec;

    public EtcdSpec Spec => Source.Spec;

    /// <summary>How members talk now, on their way to what the document says.</summary>
    public EtcdTransport Transport { get; init; } = EtcdTransport.Plain;

    /// <summary>The running etcd that may be asked for the cluster. Null if git names none.</summary>
    [JsonIgnore]
    public AskedImport? Import { get; init; }

    /// <summary>
    /// Returns whether git asks for what the record says is being taken over. Whoever may edit ConfigMaps could have written that there.
    /// </summary>
    public bool AsksFor(ImportedCluster import) => IsFromGit && Spec.ImportFrom?.Endpoint == import.From.Endpoint;

    /// <summary>
    /// Namespace of the operator's pods. Empty for any. Null if it is not known: then a NetworkPolicy keeps the one that it has, or names
    /// none.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OperatorNamespace { get; init; }

    /// <summary>Members of another cluster, which is being taken over, have to reach those of this one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasForeignPeers { get; init; }

    /// <summary>Members' pods that were made before are to be restarted; null where the document does not ask for that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RestartBefore { get; init; }

    /// <summary>What members are to run now: of what was accepted last, which a newer commit replaces only by a step of its own.</summary>
    public EtcdDesired InForce(EtcdLive live) =>
        Under(live.Record?.Accepted ?? Source, live) with
        {
            HasForeignPeers = live.Record?.Import is { } import && AsksFor(import),
            OperatorNamespace = OperatorNamespace ?? live.NetworkPolicy?.OperatorNamespace,
        };

    /// <summary>
    /// Returns what a member's StatefulSet is made from if it has none. A member that waits for its turn gets what it ran until now. A new
    /// member gets the accepted document, with the release of the others while the accepted one is still to be tried.
    /// </summary>
    public EtcdDesired Starting(EtcdLive live, int index)
    {
        if (live.Record is not { Waiting: { } waiting } record)
        {
            return WithoutDowngrade(live);
        }

        if (IsNew(record, waiting, index))
        {
            return (IsReleaseToCome(live, record) && !IsLeft(live, waiting) ? WithReleaseOf(waiting) : this).WithoutDowngrade(live);
        }

        if (record.Intent is EtcdIntent.Update { Pod: null, Index: var restarted } && restarted == index)
        {
            return WithoutDowngrade(live);
        }

        // What Kubernetes refuses can be corrected only by what was committed since.
        var former = BeforeItsTurn(live, waiting, index);
        var isRefused = live.Members.Any(member => member.Index == index && member.IsSetRefused);
        return (isRefused ? WithReleaseOf(waiting).WithStorage(former.Spec.Storage) : former).WithoutDowngrade(live);
    }

    /// <summary>
    /// The document that a member runs until it is its turn. Where it keeps its volume, that may become larger before.
    /// </summary>
    public EtcdDesired BeforeItsTurn(EtcdLive live, WaitingMembers waiting, int index)
    {
        var spec = Ran(waiting);
        var claim = live.Members.FirstOrDefault(member => member.Index == index)?.Claim;
        var storage = EtcdVolume.Keeps(claim, spec.Storage, Spec.Storage) ? Spec.Storage : spec.Storage;
        return Under(waiting.Run with { Spec = spec with { Storage = storage } }, live);
    }

    /// <summary>Returns the document that waiting members run, as git says it where that was read.</summary>
    public EtcdSpec Ran(WaitingMembers waiting) =>
        // Whoever may edit ConfigMaps could have members started with an image or with flags that no policy has seen.
        SpecOf(waiting.Run.BlobId) ?? waiting.Run.Spec;

    /// <summary>
    /// Returns whether the accepted release is still to be tried, or the restarts with it wait for their time: a cluster that grows
    /// meanwhile does not run two releases until then. Members without volumes are exchanged for new ones, which come with it.
    /// </summary>
    private bool IsReleaseToCome(EtcdLive live, EtcdRecord record) =>
        record.SnapshotDue
        || (
            Spec.Storage is EtcdStorage.Persistent
            && live.Voters.Count() < Spec.Size
            && live.Voters.All(voter => MemberHealth.VersionOf(voter) != Spec.Version)
        );

    /// <summary>The member is joining, or has never run the document that the others are to leave.</summary>
    private static bool IsNew(EtcdRecord record, WaitingMembers waiting, int index) =>
        (record.Intent is EtcdIntent.Add { Index: var joining } && joining == index) || !waiting.Indexes.Contains(index);

    /// <summary>Returns the same with the release that waiting members run, where that is another version.</summary>
    public EtcdDesired WithReleaseOf(WaitingMembers waiting)
    {
        var ran = Ran(waiting);
        return ran.Version == Spec.Version ? this : this with { Source = Source with { Spec = FormerRelease.FromSpec(ran).In(Spec) } };
    }

    /// <summary>
    /// Returns whether a voter has gone on to a newer minor than waiting members are to run. Their release may not be able to join any
    /// more.
    /// </summary>
    private bool IsLeft(EtcdLive live, WaitingMembers waiting)
    {
        var ran = Ran(waiting).Version;
        return live.Voters.Any(voter => MemberHealth.VersionOf(voter)?.IsOfNewerMinorThan(ran) == true);
    }

    /// <summary>
    /// On the way back to an older release a member is started with the newer one until another member runs the older, since that would
    /// neither start on its data nor join. Its turn to go back comes later.
    /// </summary>
    private EtcdDesired WithoutDowngrade(EtcdLive live) =>
        live.Record?.DowngradedFrom is { } former
        && !live.Voters.Any(voter => MemberHealth.VersionOf(voter) is { } runs && former.Version.IsOfNewerMinorThan(runs))
            ? this with
            {
                Source = Source with { Spec = former.In(Spec) },
            }
            : this;

    /// <summary>
    /// The same with the volumes that a member's StatefulSet asks for, which can never be changed. A volume of another class, or a smaller
    /// one, comes with another member.
    /// </summary>
    public EtcdDesired WithVolumesOf(StatefulSetLive set) => WithStorage(set.Storage);

    private EtcdDesired WithStorage(EtcdStorage storage) =>
        Spec.Storage == storage ? this : this with { Source = Source with { Spec = Spec with { Storage = storage } } };

    /// <summary>The same once a member is restarted as it is to be in the end.</summary>
    public EtcdDesired Moved(int index) =>
        ReferenceEquals(Transport.Moved(index), Transport) ? this : this with { Transport = Transport.Moved(index) };

    /// <summary>Returns the same with the authorities that a member was made to trust.</summary>
    public EtcdDesired Trusting(V1StatefulSet made)
    {
        var template = made.Spec.Template.Metadata;
        return this with
        {
            Transport = Transport with
            {
                Trust = EtcdObjects.Annotation(template, EtcdNames.TrustAnnotation),
                TrustedKeys = EtcdObjects.Annotation(template, EtcdNames.TrustedKeysAnnotation),
            },
        };
    }

    /// <summary>What members would have to run now under a document.</summary>
    public EtcdDesired Under(AcceptedSpec source, EtcdLive live) =>
        this with
        {
            Source = source,
            Transport = EtcdTransport.Choose(source.Spec, live),
        };

    /// <summary>What the repository's configuration says for documents that do not say it themselves.</summary>
    public DriftMode RepositoryMode { get; init; } = DriftMode.Correct;

    /// <summary>What was shown of it before it was merged; null where it was not reviewed.</summary>
    public ReviewedPlan? Reviewed { get; init; }

    /// <summary>The incarnation that git says is to be deleted; null where the cluster is to live.</summary>
    public string? Tombstone { get; init; }

    /// <summary>Which life of the cluster git's status last spoke of; null where it spoke of none.</summary>
    public string? KnownUid { get; init; }

    /// <summary>The next index that was free when git's status last spoke of that life; null where it did not say.</summary>
    public int? KnownNextIndex { get; init; }

    /// <summary>Why it is not known whether git's status spoke of the cluster; null where it is.</summary>
    public string? StatusUnread { get; init; }

    /// <summary>Digests of what a person has approved in the document.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>
    /// What is approved in any document of the repository: a node that is gone for good is approved once, and not for each cluster on it.
    /// </summary>
    public ImmutableArray<string> RepositoryApprovals { get; init; } = [];

    public DriftMode Mode => Spec.Mode ?? RepositoryMode;

    /// <summary>Whether all that git says is carried out, and what somebody has changed since is only reported.</summary>
    public bool KeepsChanges(EtcdLive live) => Mode == DriftMode.Report && live.Record is { ClusterId: not null, Unreached: false };
}
