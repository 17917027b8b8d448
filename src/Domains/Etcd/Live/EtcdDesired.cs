using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>The desired state of one cluster and the location of its manifest in Git.</summary>
/// <param name="NewIncarnation">
/// The token to use if a record must be created. The caller generates it, because the planner is a pure function.
/// </param>
public sealed record EtcdDesired(ClusterKey Cluster, OwnerId Owner, string Repository, AcceptedSpec Source, string NewIncarnation)
    : IDesired
{
    /// <summary>The maximum number of earlier manifest versions to keep.</summary>
    private const int Remembered = 8;

    /// <inheritdoc/>
    public string Commit => Source.Commit;

    /// <summary>Whether the desired state was read from Git rather than from the cluster's record.</summary>
    public bool IsFromGit { get; init; } = true;

    /// <summary>
    /// Creates the desired state from the record, for a cluster that has had no usable manifest since the operator started. The result uses
    /// the last accepted spec and preserves any suspension, hibernation, deletion or approval. Returns null if the record has no accepted
    /// spec.
    /// </summary>
    /// <param name="wasSuspended">
    /// Whether the cluster was suspended. Used if an older operator wrote the record without this information.
    /// </param>
    /// <param name="newIncarnation">The token to use if a record must be created.</param>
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

            // Only a manifest that was read from Git can authorize the deletion of data.
            DeleteVolumes = accepted.Spec.DeleteVolumes && record.Deleted is null,
        };
        return new(cluster, owner, repository, accepted with { Spec = spec }, newIncarnation)
        {
            IsFromGit = false,
            Tombstone = record is { Deleted.BeginsAnew: false } or { Import.IsGivenBack: true } ? record.Incarnation : null,
            Approvals = record.Successor is { Approval: var approval } ? [approval] : [],
        };
    }

    /// <summary>The earlier versions of the manifest that this operator process has read from Git, newest first.</summary>
    public ImmutableArray<AcceptedSpec> Earlier { get; init; } = [];

    /// <summary>The name of the third-party operator for which the manifest was written, or null for a native manifest.</summary>
    public string? WrittenFor { get; init; }

    /// <summary>Returns a copy whose <c>Earlier</c> list includes the previous desired state.</summary>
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

    /// <summary>Returns the spec with the specified Git blob ID, or null if this operator process has not read that blob.</summary>
    public EtcdSpec? SpecOf(string blobId) =>
        !IsFromGit || blobId.Length == 0 ? null : Earlier.Prepend(Source).FirstOrDefault(read => read.BlobId == blobId)?.Spec;

    public EtcdSpec Spec => Source.Spec;

    /// <summary>The TLS configuration that members use at the current stage of the migration to the manifest's settings.</summary>
    public EtcdTransport Transport { get; init; } = EtcdTransport.Plain;

    /// <summary>The running etcd cluster to import, or null if the manifest does not request an import.</summary>
    [JsonIgnore]
    public AskedImport? Import { get; init; }

    /// <summary>
    /// Returns whether the manifest in Git requests the import that the record describes. The record is not sufficient evidence, because
    /// any user who can edit ConfigMaps can change it.
    /// </summary>
    public bool AsksFor(ImportedCluster import) => IsFromGit && Spec.ImportFrom?.Endpoint == import.From.Endpoint;

    /// <summary>
    /// The namespace of the operator's pods. An empty string matches any namespace. Null means that the namespace is unknown, in which case
    /// a NetworkPolicy keeps its current namespace, if it has one.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? OperatorNamespace { get; init; }

    /// <summary>Whether members of an imported cluster must be able to reach the members of this cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasForeignPeers { get; init; }

    /// <summary>
    /// The cutoff time of a requested restart. Pods that were created before this time are restarted. Null if the manifest does not request
    /// a restart.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? RestartBefore { get; init; }

    /// <summary>
    /// Returns the desired state based on the last accepted manifest. A newer commit takes effect only after a separate step accepts it.
    /// </summary>
    public EtcdDesired InForce(EtcdLive live) =>
        Under(live.Record?.Accepted ?? Source, live) with
        {
            HasForeignPeers = live.Record?.Import is { } import && AsksFor(import),
            OperatorNamespace = OperatorNamespace ?? live.NetworkPolicy?.OperatorNamespace,
        };

    /// <summary>
    /// Returns the desired state from which a member's missing StatefulSet is created. A member that is waiting for its rolling restart
    /// keeps its previous manifest. A new member uses the accepted manifest, but runs the same etcd release as the other members until the
    /// accepted release has been tested.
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

        // If Kubernetes rejected the previous StatefulSet, only a newer commit can fix the error.
        var former = BeforeItsTurn(live, waiting, index);
        var isRefused = live.Members.Any(member => member.Index == index && member.IsSetRefused);
        return (isRefused ? WithReleaseOf(waiting).WithStorage(former.Spec.Storage) : former).WithoutDowngrade(live);
    }

    /// <summary>
    /// Returns the desired state of a member that is waiting for its rolling restart. If the member keeps its volume, the volume can be
    /// expanded before the restart.
    /// </summary>
    public EtcdDesired BeforeItsTurn(EtcdLive live, WaitingMembers waiting, int index)
    {
        var spec = Ran(waiting);
        var claim = live.Members.FirstOrDefault(member => member.Index == index)?.Claim;
        var storage = EtcdVolume.Keeps(claim, spec.Storage, Spec.Storage) ? Spec.Storage : spec.Storage;
        return Under(waiting.Run with { Spec = spec with { Storage = storage } }, live);
    }

    /// <summary>Returns the spec that waiting members run. Prefers the version from Git over the copy in the record.</summary>
    public EtcdSpec Ran(WaitingMembers waiting) =>
        // A user who can edit ConfigMaps could change the record to inject an image or flags that no policy has checked.
        SpecOf(waiting.Run.BlobId) ?? waiting.Run.Spec;

    /// <summary>
    /// Returns whether the rollout of the accepted release has yet to begin, because the release is untested or restarts are postponed.
    /// This prevents a growing cluster from running two releases in the meantime. Members without volumes are upgraded by replacement, so
    /// their replacements use the new release.
    /// </summary>
    private bool IsReleaseToCome(EtcdLive live, EtcdRecord record) =>
        record.SnapshotDue
        || (
            Spec.Storage is EtcdStorage.Persistent
            && live.Voters.Count() < Spec.Size
            && live.Voters.All(voter => MemberHealth.VersionOf(voter) != Spec.Version)
        );

    /// <summary>Returns whether the member is joining or has never run the previous manifest.</summary>
    private static bool IsNew(EtcdRecord record, WaitingMembers waiting, int index) =>
        (record.Intent is EtcdIntent.Add { Index: var joining } && joining == index) || !waiting.Indexes.Contains(index);

    /// <summary>Returns a copy that uses the etcd release of the waiting members.</summary>
    public EtcdDesired WithReleaseOf(WaitingMembers waiting)
    {
        var ran = Ran(waiting);
        return ran.Version == Spec.Version ? this : this with { Source = Source with { Spec = FormerRelease.FromSpec(ran).In(Spec) } };
    }

    /// <summary>
    /// Returns whether a voter already runs a newer minor release than the waiting members. A member with the older release may then be
    /// unable to join.
    /// </summary>
    private bool IsLeft(EtcdLive live, WaitingMembers waiting)
    {
        var ran = Ran(waiting).Version;
        return live.Voters.Any(voter => MemberHealth.VersionOf(voter)?.IsOfNewerMinorThan(ran) == true);
    }

    /// <summary>
    /// Keeps the newer release during a downgrade, until at least one voter runs the older release. Before that point, the older release
    /// could neither open the member's data nor join the cluster. The member is downgraded later in the rollout.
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
    /// Returns a copy that uses the storage settings of an existing StatefulSet, because those settings are immutable. Changing the storage
    /// class or shrinking the volume requires a replacement member.
    /// </summary>
    public EtcdDesired WithVolumesOf(StatefulSetLive set) => WithStorage(set.Storage);

    private EtcdDesired WithStorage(EtcdStorage storage) =>
        Spec.Storage == storage ? this : this with { Source = Source with { Spec = Spec with { Storage = storage } } };

    /// <summary>Returns the desired state after a member has restarted with its final peer URL.</summary>
    public EtcdDesired Moved(int index) =>
        ReferenceEquals(Transport.Moved(index), Transport) ? this : this with { Transport = Transport.Moved(index) };

    /// <summary>Returns a copy that uses the trust bundle from a member's StatefulSet.</summary>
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

    /// <summary>Returns the desired state that members would need now if the specified manifest applied.</summary>
    public EtcdDesired Under(AcceptedSpec source, EtcdLive live) =>
        this with
        {
            Source = source,
            Transport = EtcdTransport.Choose(source.Spec, live),
        };

    /// <summary>The repository's default drift mode, which applies to manifests that do not set a mode.</summary>
    public DriftMode RepositoryMode { get; init; } = DriftMode.Correct;

    /// <summary>The plan that reviewers saw before the change was merged, or null if the change was not reviewed.</summary>
    public ReviewedPlan? Reviewed { get; init; }

    /// <summary>The incarnation that the manifest marks for deletion, or null if deletion is not requested.</summary>
    public string? Tombstone { get; init; }

    /// <summary>The incarnation that the status branch last reported, or null if it has not reported this cluster.</summary>
    public string? KnownUid { get; init; }

    /// <summary>
    /// The next free member index that the status branch last reported for that incarnation, or null if it reported no index.
    /// </summary>
    public int? KnownNextIndex { get; init; }

    /// <summary>The reason why the cluster's previous status could not be read from Git, or null if there was no error.</summary>
    public string? StatusUnread { get; init; }

    /// <summary>The digests of the changes that a user has approved in the manifest.</summary>
    public ImmutableArray<string> Approvals { get; init; } = [];

    /// <summary>
    /// The approvals from all manifests in the repository. This lets a user approve the permanent loss of a node once, instead of once per
    /// affected cluster.
    /// </summary>
    public ImmutableArray<string> RepositoryApprovals { get; init; } = [];

    public DriftMode Mode => Spec.Mode ?? RepositoryMode;

    /// <summary>
    /// Returns whether the manifest is fully applied in <c>report</c> mode, so that later drift is reported but not corrected.
    /// </summary>
    public bool KeepsChanges(EtcdLive live) => Mode == DriftMode.Report && live.Record is { ClusterId: not null, Unreached: false };
}
