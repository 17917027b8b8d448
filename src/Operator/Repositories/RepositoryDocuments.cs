using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Status;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>What a repository says of its clusters at one revision.</summary>
internal sealed record RevisionDocuments(ImmutableArray<SourcedDocument> Documents, ImmutableArray<Finding> Findings)
{
    /// <summary>The revision, where somebody wants to know it.</summary>
    public string? Revision { get; init; }

    /// <summary>Leaves out clusters that are not the repository's to define, and has a finding say of each why.</summary>
    public RevisionDocuments Without(IReadOnlyDictionary<ClusterKey, string> others) =>
        new(
            Documents.RemoveAll(document => others.ContainsKey(document.Cluster)),
            Findings.AddRange(
                Documents
                    .Where(document => others.ContainsKey(document.Cluster))
                    .Select(document => RepositoryRules.OfAnother(document.Document, others[document.Cluster]))
            )
        );
}

/// <summary>Reads the documents of one repository, each with the commit that changed it last and what its cluster's status says.</summary>
/// <param name="readStatuses">Reads what was last written of its clusters; throws <see cref="IOException"/> where it cannot.</param>
internal sealed class RepositoryDocuments(
    GitMirror mirror,
    DocumentReader reader,
    DriftMode mode,
    ReviewedPlans reviewed,
    MaintenanceWindows windows,
    Func<CancellationToken, Task<RecordedClusterStatuses>> readStatuses
)
{
    private RecordedClusterStatuses _statuses = RecordedClusterStatuses.None;

    /// <summary>Why the statuses could not be read at the last try; null where they were. No cluster is founded without them.</summary>
    public string? StatusUnread { get; private set; }

    /// <summary>Whether the branch may have statuses that this process has never read. A tip that is unreadable has none.</summary>
    public bool AwaitsStatuses { get; private set; } = true;

    /// <summary>What is known of any cluster while no revision can be read.</summary>
    public DocumentSource Unread => new(mirror.Options.Url, "", mode) { Policy = reader.Policy };

    public async Task ReadStatusesAsync(CancellationToken cancellationToken)
    {
        try
        {
            _statuses = await readStatuses(cancellationToken);
            StatusUnread = null;
            AwaitsStatuses = false;
        }
        catch (IOException e)
        {
            StatusUnread = e.Message;
            AwaitsStatuses &= e is not UnreadableTipException;
        }
    }

    public RevisionDocuments Interpret(string revision, RevisionFiles.Read read, IReadingMeter? meter = null)
    {
        var state = reader.Read(read.Files, read.Refused, read.Skipped, meter);
        var commits = mirror.LastCommitsThatChanged(revision, state.Documents.Concat(state.Parts).Select(document => document.Files));
        var partCommits = state
            .Parts.Where(part => commits.ContainsKey(part.Files))
            .DistinctBy(part => part.Location.Path)
            .ToDictionary(part => part.Location.Path, part => commits[part.Files]);
        return new(
            [
                .. state.Documents.Select(document => new SourcedDocument(
                    document,
                    SourceOf(document.Key, commits.GetValueOrDefault(document.Files, revision), state.Approvals) with
                    {
                        Reviewed = reviewed.Find(document),
                        Note = windows.State(document.Key)?.Reason,
                        PartCommits = document
                            .PartFiles.Distinct()
                            .Where(partCommits.ContainsKey)
                            .ToImmutableDictionary(path => path, path => partCommits[path]),
                    }
                )),
            ],
            read.Findings.AddRange(state.Findings)
        );
    }

    /// <summary>What is known of a cluster beside its document.</summary>
    /// <param name="commit">The last commit that changed the document.</param>
    /// <param name="approvals">Digests that any document of the revision approves.</param>
    public DocumentSource SourceOf(ClusterKey cluster, string commit, ImmutableArray<string> approvals)
    {
        var statuses = _statuses;
        return new(mirror.Options.Url, commit, mode)
        {
            Policy = reader.Policy,
            Known = statuses.Find(cluster),
            Written = () => statuses.ReportOf(cluster),
            StatusUnread = StatusUnread,
            Approvals = approvals,
        };
    }

    public TruncatedFiles FindTruncatedFiles(string revision) => new(reader, path => mirror.ReadFileVersions(revision, path));

    /// <inheritdoc cref="DocumentReader.MayDefine"/>
    public bool MayDefine(ClusterKey cluster) => reader.MayDefine(cluster);

    /// <summary>Returns whether the cluster has a status in git, which does not say that it was let go.</summary>
    public bool WasManaged(ClusterKey cluster) =>
        _statuses.Find(cluster) is not null || _statuses.ReportOf(cluster) is { Phase: not ClusterPhase.Orphaned };

    /// <summary>What it said of its clusters at an earlier revision; nothing where that is gone.</summary>
    public IReadOnlyDictionary<ClusterKey, SourcedDocument> At(string revision, RenderMode? render = null) =>
        mirror.Has(revision) && mirror.ReadFiles(revision, mode: render) is RevisionFiles.Read read
            ? Interpret(revision, read).Documents.ToDictionary(document => document.Cluster)
            : ImmutableDictionary<ClusterKey, SourcedDocument>.Empty;
}
