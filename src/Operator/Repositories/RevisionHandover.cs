using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Has the clusters of one repository follow a revision: those that are its to define, that could be read, and whose turn it is. The others
/// stay as they were accepted, and a finding says why.
/// </summary>
internal sealed class RevisionHandover(
    string repository,
    GitMirror mirror,
    ClusterSupervisor clusters,
    RepositorySnapshots known,
    BulkChangeLimit limit,
    RepositoryRollout? rollout = null,
    MaintenanceWindows? windows = null,
    RepositoryRecords? records = null
)
{
    private readonly RepositoryScope _scope = new(repository, mirror.Options.Url, mirror.Options.Path, []);
    private readonly AdmittedDocuments _admitted = new(repository, records);

    /// <summary>Clusters that it defines and did not get at the last revision, each with why.</summary>
    private IReadOnlyDictionary<ClusterKey, string> _notTaken = ImmutableDictionary<ClusterKey, string>.Empty;

    /// <summary>How far its waves are; null while every cluster is as git says.</summary>
    public RolloutReport? Rollout => rollout?.Report;

    /// <summary>Whether another repository has let go of a cluster that this one defines, or it is another reason now.</summary>
    public bool HasUnreadClusters =>
        _notTaken.Count > 0 && clusters.Owners is var owners && _notTaken.Any(entry => WhyNot(owners, entry.Key) != entry.Value);

    /// <param name="read">The files of the revision.</param>
    /// <param name="said">What they say.</param>
    /// <param name="documents">Of the same repository.</param>
    /// <param name="previousMode">The mode in which the clusters were last read, if the <c>render</c> setting has changed since.</param>
    /// <returns>What is wrong with the revision, and with having it followed.</returns>
    /// <exception cref="IOException">It cannot be remembered which clusters begin: none does.</exception>
    public async Task<ImmutableArray<Finding>> ApplyAsync(
        string revision,
        RevisionFiles.Read read,
        RevisionDocuments said,
        RepositoryDocuments documents,
        RenderMode? previousMode,
        CancellationToken cancellationToken
    )
    {
        var owners = clusters.Owners;
        var notTaken = said
            .Documents.Select(document => (document.Cluster, Why: WhyNot(owners, document.Cluster)))
            .Where(entry => entry.Why is not null)
            .ToDictionary(entry => entry.Cluster, entry => entry.Why!);
        var (desired, findings) = said.Without(notTaken);
        var managed = clusters.ListByRepository(repository);
        findings = findings.AddRange(Lost(revision, read, said, managed, documents, findings));

        // What could not be read may define clusters that are not named here; none may be released because of it. A link or a submodule
        // keeps only those that were defined at or below it, which are among the findings by now.
        var isWhole = !findings.Any(finding => finding.Severity == FindingSeverity.Error && finding.Subject is null);
        var named = desired.Select(document => document.Cluster).ToHashSet();
        var running = clusters.RunningFrom(repository).Select(entry => entry.Key).ToHashSet();
        bool WasAccepted(ClusterKey cluster) => running.Contains(cluster) || managed.GetValueOrDefault(cluster) is not null;
        var kept = KeptClusters.By(findings, WasAccepted);
        foreach (var cluster in kept.Keys.Where(cluster => named.Contains(cluster) || WhyNot(owners, cluster) is not null).ToList())
        {
            kept.Remove(cluster);
        }

        // New clusters are no part of a rollout, and neither are monitors and rules.
        ImmutableArray<ClusterKey> unusable = [.. kept.Keys.Where(WasAccepted)];
        if (isWhole)
        {
            findings = findings.AddRange(
                UnusedPatterns.Find(rollout?.Waves, windows, [.. said.Documents.Select(document => document.Document)], [.. kept.Keys])
            );
        }

        var admitted = await _admitted.ReadAsync(
            commit =>
                commit == revision && previousMode is null
                    ? said.Documents.ToDictionary(document => document.Cluster)
                    : documents.At(commit, previousMode),
            cancellationToken
        );
        var left = isWhole ? FindLeft(admitted, managed, [.. named, .. kept.Keys, .. notTaken.Keys]) : [];
        var tooMany = TooMany(desired, admitted, left, said, usesWaves: previousMode is null && rollout is { Waves.IsEmpty: false });
        findings = findings.AddRange(tooMany).AddRange(Renamed(desired, [.. named, .. kept.Keys]));
        foreach (var (cluster, why) in KeptClusters.By(tooMany, WasAccepted))
        {
            kept[cluster] = why;
        }

        var usable = desired.RemoveAll(document => kept.ContainsKey(document.Cluster));
        var held = rollout is null
            ? ImmutableDictionary<ClusterKey, HeldCluster>.Empty
            : await rollout.DecideAsync(
                revision,
                [.. usable.Select(document => document.Document)],
                unusable,
                commit => documents.At(commit),
                clusters.IsChange,
                isWhole && kept.Count == 0,
                cancellationToken
            );
        if (tooMany.IsEmpty)
        {
            await _admitted.AdmitAsync(revision, usable.Select(document => document.Document), left.Keys, cancellationToken);
        }
        else
        {
            _admitted.DropUnwritten();
        }

        foreach (var newest in usable)
        {
            var inForce = held.TryGetValue(newest.Cluster, out var waiting) ? InForce(newest, waiting) : newest;
            if (inForce is null)
            {
                kept[newest.Cluster] = waiting!.Why;
            }
            else if (!IsTaken(inForce, owners))
            {
                named.Remove(newest.Cluster);
                notTaken[newest.Cluster] = $"{newest.Cluster} was taken by another repository a moment ago";
                findings = findings.Add(RepositoryRules.OfAnother(newest.Document, notTaken[newest.Cluster]));
            }
        }

        ImmutableArray<string> approvals = [.. said.Documents.SelectMany(document => document.Document.Approvals)];
        foreach (var (cluster, why) in kept)
        {
            // Keeping a cluster makes it this repository's, which naming one of another team's namespace or kind must not do.
            var source = documents.SourceOf(cluster, revision, approvals) with
            {
                Held = why,
            };
            if (documents.MayDefine(cluster) || running.Contains(cluster) || managed.ContainsKey(cluster))
            {
                clusters.KeepAccepted(cluster, repository, source);
            }
        }

        if (isWhole)
        {
            await clusters.ReleaseOthersAsync(repository, named.Concat(kept.Keys).ToHashSet());
        }

        _notTaken = notTaken;
        return findings.RemoveAll(finding => finding.Subject is { } subject && clusters.IsOfAnotherShard(subject));
    }

    /// <summary>Writes down what could not be when the last revision was applied, as while the operator is stopped.</summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public Task RememberAsync(CancellationToken cancellationToken) => _admitted.RetryAsync(cancellationToken);

    /// <summary>
    /// Why a cluster is not this repository's to define, now; null where it is. Of two that define a new one, the first of the
    /// configuration has it: so at the start the others wait until that has been asked.
    /// </summary>
    private string? WhyNot(ClusterOwners owners, ClusterKey cluster) =>
        owners.IsNew(cluster)
        && known.All.TakeWhile(other => other.Name != repository).FirstOrDefault(other => !other.IsPolled) is { } first
            ? $"{cluster} is new, and the repository '{first.Name}', which may define it as well, was not asked yet; it is taken then"
            : owners.FindOwnershipConflict(cluster, repository);

    /// <param name="defined">The clusters that documents define, with those whose documents have an error.</param>
    private IEnumerable<Finding> Renamed(ImmutableArray<SourcedDocument> desired, HashSet<ClusterKey> defined)
    {
        var running = clusters.RunningFrom(repository).ToDictionary();
        return from document in desired
            let former = RenamedClusters.FormerOf(document.Document, defined, running)
            where former is not null
            select RenamedClusters.Warn(document.Document, former.Value);
    }

    /// <param name="managed">Its clusters, each with its file where that is known.</param>
    private IEnumerable<Finding> Lost(
        string revision,
        RevisionFiles.Read read,
        RevisionDocuments said,
        IReadOnlyDictionary<ClusterKey, string?> managed,
        RepositoryDocuments documents,
        ImmutableArray<Finding> findings
    )
    {
        var places = clusters.RunningFrom(repository).ToDictionary(running => running.Key, running => running.Value.Path);
        foreach (var (cluster, file) in managed)
        {
            places[cluster] = file ?? places.GetValueOrDefault(cluster, "");
        }

        ImmutableArray<ClusterDocument> defined = [.. said.Documents.Select(document => document.Document)];
        ImmutableArray<Finding> lost =
        [
            .. LostDefinitions.Find(
                places,
                _scope,
                new(read),
                defined,
                findings,
                file => mirror.Has(revision, file),
                IsLetGo,
                documents.FindTruncatedFiles(revision),
                clusters.FindManifestOrigin
            ),
        ];

        // A cluster whose document this process has read stays under management anyway while any file cannot be read.
        var unseen = places.Keys.Where(cluster => managed.GetValueOrDefault(cluster) is null && !IsLetGo(cluster));
        return lost.Concat(LostDefinitions.FindMoved(unseen, defined, findings.AddRange(lost)));

        bool IsLetGo(ClusterKey cluster) => !managed.ContainsKey(cluster) && !documents.WasManaged(cluster);
    }

    /// <summary>Returns the clusters that the revision lets go, each with the file that defined it.</summary>
    /// <param name="admitted">The documents that last passed the limit.</param>
    /// <param name="managed">The clusters of this shard, each with its file where that is known.</param>
    /// <param name="defined">Those that the revision defines, also where their documents have an error.</param>
    private static Dictionary<ClusterKey, string?> FindLeft(
        IReadOnlyDictionary<ClusterKey, ClusterDocument> admitted,
        IReadOnlyDictionary<ClusterKey, string?> managed,
        HashSet<ClusterKey> defined
    ) =>
        admitted
            .Select(entry => KeyValuePair.Create(entry.Key, (string?)entry.Value.Location.Path))
            .UnionBy(managed, entry => entry.Key)
            .Where(entry => !defined.Contains(entry.Key))
            .ToDictionary();

    /// <summary>One for each cluster that would change or be let go, where these are more than one commit may have.</summary>
    /// <param name="admitted">The documents that last passed the limit.</param>
    /// <param name="left">Those that no document defines any more, each with its file.</param>
    private ImmutableArray<Finding> TooMany(
        ImmutableArray<SourcedDocument> desired,
        IReadOnlyDictionary<ClusterKey, ClusterDocument> admitted,
        Dictionary<ClusterKey, string?> left,
        RevisionDocuments said,
        bool usesWaves
    )
    {
        // Waves already stop a mistake from reaching all clusters. They compare commits, so they do not see a change of the render mode.
        var changed = !usesWaves
            ? desired.Where(document => IsChange(document, admitted)).Select(document => document.Document).ToList()
            : [];
        var approvals = said.Documents.SelectMany(document => document.Document.Approvals);
        return limit.Check(changed, left.Keys, [.. approvals]) is { } denied
            ?
            [
                .. changed.Select(document => Held(document.Location, document.Key)),
                .. left.Select(entry => Held(new(entry.Value ?? ".", 1, 1), entry.Key)),
            ]
            : [];

        Finding Held(SourceLocation location, ClusterKey cluster) =>
            new(FindingSeverity.Error, location, "", $"{denied}", BulkChangeLimit.Rule.Id, cluster);
    }

    private bool IsChange(SourcedDocument document, IReadOnlyDictionary<ClusterKey, ClusterDocument> admitted)
    {
        if (document.Document.IsSwitchedOff)
        {
            // Nothing of the cluster is changed then. In an emergency that may be wanted of all of them.
            return false;
        }

        if (admitted.GetValueOrDefault(document.Cluster) is { } last)
        {
            return document.Document.DiffersFrom(last);
        }

        // The cluster followed this very document before the operator was started, as its status in git says. That may differ for ever from
        // what was accepted, such as one that a rule refuses.
        var isFollowed = document.Source.Known?.Revision == document.Source.Commit;
        return !isFollowed && clusters.IsChange(document.Document);
    }

    /// <summary>What a cluster follows while it waits for its wave; null where no revision is known that has it.</summary>
    private static SourcedDocument? InForce(SourcedDocument newest, HeldCluster waiting)
    {
        if (waiting.Document is not var (document, source))
        {
            return null;
        }

        return new(
            // What people say about the live cluster, such as an approval, waits for no wave.
            document.WithAnswersOf(newest.Document),
            newest.Source with
            {
                Commit = source.Commit,
                PartCommits = source.PartCommits,
                Held = waiting.Why,
            }
        );
    }

    private bool IsTaken(SourcedDocument followed, ClusterOwners owners)
    {
        var (document, source) = followed;
        var origin = owners.IsMadeElsewhere(document, repository, source.Repository)
            ? new ClusterOrigin(source.Repository, document.Entry.Path)
            : null;
        return clusters.Desire(repository, document, source, origin);
    }
}
