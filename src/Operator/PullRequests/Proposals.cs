using System.Collections.Immutable;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Computes the manifest changes of a pull request by merging its commits in memory and comparing the result with the target branch. Code
/// from a pull request is never executed.
/// </summary>
/// <param name="memory">The memory budget for reviews. Null in a CLI command, where no other repository shares the memory.</param>
internal sealed class Proposals(GitMirror mirror, ImmutableArray<DocumentKind> kinds, DocumentPolicy policy, ProposalMemory? memory = null)
{
    private readonly DocumentReader _reader = new(kinds, policy: policy);

    private TargetRevisions Targets => field ??= new(mirror, _reader, memory);

    /// <summary>
    /// Records the total size of the cached changes of all pull requests. This size reduces the memory that is available for the next pull
    /// request.
    /// </summary>
    public void CountKept(long bytes) => memory?.Count(bytes);

    /// <summary>
    /// Returns the proposal with its estimated memory use. If the proposal exceeds the memory budget, the result has <c>IsOverBudget</c>
    /// set.
    /// </summary>
    /// <param name="isTrusted">True if the author has write access to the repository.</param>
    public Proposal Admit(Proposal proposal, bool isTrusted)
    {
        try
        {
            return memory?.Admit(proposal, isTrusted) ?? proposal;
        }
        catch (OverBudgetException e)
        {
            return Proposal.OverBudget(proposal.Target, proposal.Head, e.Message);
        }
    }

    /// <param name="target">The revision to merge into.</param>
    /// <param name="head">The pull request's head commit, which must already be fetched.</param>
    /// <exception cref="IOException">The local Git mirror is damaged, or the target revision is too large.</exception>
    public Proposal Compare(string target, string head)
    {
        switch (mirror.Merge(target, head))
        {
            case MergeOutcome.Conflict conflict:
                return Proposal.Unusable(
                    target,
                    head,
                    new(
                        ProposalBlockers.MergeConflict,
                        "The branch has merge conflicts with the target branch",
                        "Merge the target branch into this branch, resolve the conflicts, and push",
                        conflict.Paths
                    )
                );
            case MergeOutcome.TooLarge tooLarge:
                return Proposal.Unusable(target, head, TooLarge(tooLarge.Message));
            case MergeOutcome.Unrelated:
                return Proposal.Unusable(
                    target,
                    head,
                    new(
                        ProposalBlockers.UnrelatedHistory,
                        "The branch has no common history with the target branch",
                        "Recreate the branch from the target branch",
                        []
                    )
                );
            case MergeOutcome.Merged merged:
                return CompareWithinBudget(target, head, merged.Tree);
            default:
                throw new InvalidOperationException("Unknown merge outcome");
        }
    }

    private Proposal CompareWithinBudget(string target, string head, string tree)
    {
        // Read the target branch first, so that only the changed files count against the pull request's memory budget.
        Targets.Read(target);
        try
        {
            using var meter = memory?.BeginHead();
            return Compare(target, head, tree, mirror.ReadTree(tree, "the merge result", meter is null ? null : meter.Spend), meter);
        }
        catch (OverBudgetException e)
        {
            return Proposal.OverBudget(target, head, e.Message);
        }
    }

    private Proposal Compare(string target, string head, string tree, RevisionFiles files, IReadingMeter? meter)
    {
        files = files.RejectLostSource(Targets.Read(target).Sources, path => mirror.HasInTree(tree, path));
        var blocker = files switch
        {
            RevisionFiles.PathMissing missing => new ReviewBlocker(
                ProposalBlockers.PathMissing,
                missing.Message.TrimEnd('.'),
                "Restore the folder that the operator watches",
                []
            ),
            RevisionFiles.Empty empty => new ReviewBlocker(
                ProposalBlockers.NoDocuments,
                empty.Message.TrimEnd('.'),
                "Keep at least one YAML file in the folder that the operator watches",
                []
            ),
            RevisionFiles.TooLarge tooLarge => TooLarge(tooLarge.Message),
            RevisionFiles.BuildFailed { Error: var error } => new ReviewBlocker(
                ProposalBlockers.BuildFailed,
                $"{error.Location}: {error.Message.TrimEnd('.')}",
                "Correct the error and push again. If you merge now, the operator cannot update any cluster until the build is fixed",
                []
            ),
            _ => null,
        };
        if (blocker is not null)
        {
            return Proposal.Unusable(target, head, blocker);
        }

        var read = (RevisionFiles.Read)files;
        var before = Target(target);
        var after = _reader.ReadBeside(read.Files, read.Refused, read.Skipped, meter);
        var findings = read.Findings.AddRange(after.Findings);
        var places = FindDefiningFiles(before);
        var truncations = new ProposedTruncations(mirror, _reader, target, tree);
        truncations.AddKeptClusters(places);
        findings = findings.AddRange(Lost(places, after, findings, new(read), truncations.AfterMerge, before));
        var introduced = Targets.Read(target).Existing.FindIntroduced(findings, read.Files);

        // Report a removed cluster even if the target branch already has an unreadable file. Such a file only delays the moment when the
        // operator stops managing the cluster.
        var deciding = findings.RemoveAll(finding => finding.Subject is null && !introduced.Contains(finding));
        return new(
            target,
            head,
            places.Keys.Union(after.Documents.Select(document => document.Key)).Count(),
            ProposedChanges.Between(before, after with { Findings = deciding }, places),
            introduced,
            findings.Except(introduced).Count(finding => finding.Severity == FindingSeverity.Error),
            null
        )
        {
            Approvals = after.Approvals,
            Invalid = ProposedChanges.FindInvalid(before, after with { Findings = deciding }, places),
            Bytes = after.Bytes,
        };
    }

    /// <summary>Returns the valid manifests of a revision, keyed by cluster.</summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public IReadOnlyDictionary<ClusterKey, ClusterDocument> At(string revision) =>
        Target(revision).Documents.ToDictionary(document => document.Key);

    /// <summary>Returns the same result as <see cref="At"/>, or no manifests if the local Git mirror lacks the revision.</summary>
    public IReadOnlyDictionary<ClusterKey, ClusterDocument> FindAt(string revision) =>
        mirror.Has(revision) ? At(revision) : ImmutableDictionary<ClusterKey, ClusterDocument>.Empty;

    /// <summary>
    /// Returns true if the revision has no manifest for the cluster. Returns false if the revision has an error that could hide the
    /// manifest.
    /// </summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public bool IsWithdrawn(string revision, ClusterKey cluster) => Target(revision).IsWithdrawn(cluster);

    /// <summary>
    /// Extends a pull request's changes with the unapplied changes on the target branch. <c>inForce</c> is the revision that the clusters
    /// still run.
    /// </summary>
    /// <exception cref="IOException">A revision is missing, or the local Git mirror is damaged.</exception>
    public Proposal Since(string inForce, Proposal proposal)
    {
        var before = Target(inForce);
        var target = Target(proposal.Target);
        var changed = proposal.Changes.Select(change => change.Cluster).ToHashSet();
        var after = target with
        {
            Documents =
            [
                .. target.Documents.Where(document => !changed.Contains(document.Key)),
                .. proposal.Changes.Select(change => change.Document).OfType<ClusterDocument>(),
            ],
            Findings = target.Findings.RemoveAll(finding => finding.Subject is not { } subject || changed.Contains(subject)),
        };
        return proposal with { Changes = ProposedChanges.Between(before, after, FindDefiningFiles(before)) };
    }

    /// <summary>
    /// Checks the manifests that a merged pull request made invalid. Returns the errors that those manifests still have at the given
    /// revision.
    /// </summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public ImmutableArray<Finding> ErrorsLeft(Proposal merged, string revision)
    {
        var now = Target(revision);
        var errors = now.Findings.Where(IsError).ToList();
        var truncated = new TruncatedFiles(_reader, path => mirror.ReadFileVersions(revision, path));
        return
        [
            .. merged
                .Findings.Where(IsError)
                .DistinctBy(finding => finding.Subject is { } subject ? $"{subject}" : finding.Location.Path)
                .Select(finding => errors.Find(error => IsOfSameDocument(error, finding)) ?? (IsStillLost(finding) ? finding : null))
                .OfType<Finding>(),
        ];

        bool IsStillLost(Finding finding) =>
            (finding.Rule == RepositoryRules.NothingDefined.Id || finding.Rule == RepositoryRules.FileTruncated.Id)
            && finding is { Subject: { } cluster, Location.Path: var file }
            && mirror.Has(revision, file)
            && Lost(new() { [cluster] = file }, now, now.Findings, Targets.Read(revision).Paths, truncated).Any();
    }

    private static bool IsOfSameDocument(Finding one, Finding other) =>
        one.Subject == other.Subject && (one.Subject is not null || one.Location.Path == other.Location.Path);

    /// <summary>Updates the changes of a merged pull request to use the manifests from the actual merge commit.</summary>
    /// <exception cref="IOException">The commit is missing, or the local Git mirror is damaged.</exception>
    public Proposal AsMerged(Proposal proposal, string mergeCommit)
    {
        var documents = At(mergeCommit);
        return proposal with
        {
            Changes =
            [
                .. proposal.Changes.Select(change =>
                    documents.TryGetValue(change.Cluster, out var document) ? change with { Document = document } : change
                ),
            ],
        };
    }

    /// <summary>
    /// Returns an error for each cluster whose manifest file would be empty, invalid or truncated after the merge. The operator would keep
    /// managing these clusters.
    /// </summary>
    private IEnumerable<Finding> Lost(
        Dictionary<ClusterKey, string> places,
        DesiredState after,
        ImmutableArray<Finding> findings,
        RevisionPaths files,
        TruncatedFiles truncated,
        DesiredState? before = null
    ) =>
        LostManifests.Find(
            places,
            new("", mirror.Options.Url, mirror.Options.Path, []),
            files,
            after.Documents,
            findings,
            exists: _ => false,
            isLetGo: _ => false,
            truncated,
            cluster => before?.Documents.FirstOrDefault(document => document.Key == cluster)?.Origin
        );

    /// <summary>Returns the file that defines each cluster, including clusters whose manifests are invalid.</summary>
    private Dictionary<ClusterKey, string> FindDefiningFiles(DesiredState state)
    {
        var places = state.Documents.ToDictionary(document => document.Key, document => document.Location.Path);
        foreach (var broken in state.Findings.Where(finding => IsError(finding) && finding.Subject is { } key && IsCluster(key)))
        {
            places.TryAdd(broken.Subject!.Value, broken.Location.Path);
        }

        return places;
    }

    private bool IsCluster(ClusterKey key) => kinds.Any(kind => kind.DefinesCluster && kind.Domain == key.Domain);

    private static bool IsError(Finding finding) => finding.Severity == FindingSeverity.Error;

    private static ReviewBlocker TooLarge(string message) =>
        new(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Reduce the size of the pull request", []);

    private DesiredState Target(string revision) => Targets.Read(revision).State;
}
