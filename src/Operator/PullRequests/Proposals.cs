using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Computes the manifest changes of a pull request by merging its commits in memory and comparing the result with the target branch. Code
/// from a pull request is never executed.
/// </summary>
/// <param name="memory">The memory budget for reviews. Null in a CLI command, where no other repository shares the memory.</param>
internal sealed class Proposals(GitMirror mirror, ImmutableArray<ManifestKind> kinds, ManifestPolicy policy, ProposalMemory? memory = null)
{
    private readonly ManifestReader _reader = new(kinds, policy: policy);

    private TargetRevisions Targets => field ??= new(mirror, _reader, memory);

    public void SetCachedBytes(long bytes) => memory?.SetCachedBytes(bytes);

    /// <summary>
    /// Returns the proposal with its estimated memory use. If the proposal exceeds the memory budget, the result has <c>IsOverBudget</c>
    /// set.
    /// </summary>
    /// <param name="isTrusted">True if the author has write access to the repository.</param>
    public Proposal CheckBudget(Proposal proposal, bool isTrusted)
    {
        try
        {
            return memory?.CheckBudget(proposal, isTrusted) ?? proposal;
        }
        catch (OverBudgetException exception)
        {
            return Proposal.CreateOverBudget(proposal.Target, proposal.Head, exception.Message);
        }
    }

    /// <param name="head">The pull request's head commit, which must already be fetched.</param>
    /// <exception cref="IOException">The local Git mirror is damaged, or the target revision is too large.</exception>
    public Proposal Compare(string target, string head)
    {
        switch (mirror.Merge(target, head))
        {
            case MergeOutcome.Conflict conflict:
                return Proposal.CreateUnusable(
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
                return Proposal.CreateUnusable(target, head, CreateSizeBlocker(tooLarge.Message));
            case MergeOutcome.Unrelated:
                return Proposal.CreateUnusable(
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

    private Proposal CompareWithinBudget(string target, string head, string mergedTree)
    {
        // Read the target branch first, so that only the changed files count against the pull request's memory budget.
        Targets.Read(target);
        try
        {
            using var meter = memory?.CreateHeadMeter();
            return Compare(
                target,
                head,
                mergedTree,
                mirror.ReadTree(mergedTree, "the merge result", meter is null ? null : meter.TrackMemory),
                meter
            );
        }
        catch (OverBudgetException exception)
        {
            return Proposal.CreateOverBudget(target, head, exception.Message);
        }
    }

    private Proposal Compare(string target, string head, string tree, RevisionFiles files, IReadingMeter? meter)
    {
        files = files.RejectLostSource(Targets.Read(target).Sources, path => mirror.HasInTree(tree, path));
        if (FindReadBlocker(files) is { } blocker)
        {
            return Proposal.CreateUnusable(target, head, blocker);
        }

        var content = (RevisionFiles.Read)files;
        var before = ReadState(target);
        var after = _reader.ReadWithoutCaching(content.Files, content.Refused, content.Skipped, meter);
        var findings = content.Findings.AddRange(after.Findings);
        var paths = FindDefiningFiles(before);
        var truncations = new ProposedTruncations(mirror, _reader, target, tree);
        truncations.AddKeptClusters(paths);
        findings = findings.AddRange(FindLostManifests(paths, after, findings, new(content), truncations.AfterMerge, before));
        var newFindings = Targets.Read(target).Existing.FindIntroduced(findings, content.Files);

        // Report a removed cluster even if the target branch already has an unreadable file. Such a file only delays the moment when the
        // operator stops managing the cluster.
        var relevantFindings = findings.RemoveAll(finding => finding.Subject is null && !newFindings.Contains(finding));
        return new(
            target,
            head,
            paths.Keys.Union(after.Manifests.Select(manifest => manifest.Key)).Count(),
            ProposedChanges.Compute(before, after with { Findings = relevantFindings }, paths),
            newFindings,
            findings.Except(newFindings).Count(finding => finding.Severity == FindingSeverity.Error),
            null
        )
        {
            Approvals = after.Approvals,
            InvalidClusters = ProposedChanges.FindInvalid(before, after with { Findings = relevantFindings }, paths),
            Bytes = after.Bytes,
        };
    }

    /// <summary>Returns the valid manifests of a revision, keyed by cluster.</summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public IReadOnlyDictionary<ClusterKey, ClusterManifest> ReadManifests(string revision) =>
        ReadState(revision).Manifests.ToDictionary(manifest => manifest.Key);

    /// <summary>
    /// Returns the same result as <see cref="ReadManifests"/>, or no manifests if the local Git mirror lacks the revision.
    /// </summary>
    public IReadOnlyDictionary<ClusterKey, ClusterManifest> FindManifests(string revision) =>
        mirror.HasCommit(revision) ? ReadManifests(revision) : ImmutableDictionary<ClusterKey, ClusterManifest>.Empty;

    /// <summary>
    /// Returns true if the revision has no manifest for the cluster. Returns false if the revision has an error that could hide the
    /// manifest.
    /// </summary>
    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public bool IsWithdrawn(string revision, ClusterKey cluster) => ReadState(revision).IsRemovedFromGit(cluster);

    /// <summary>
    /// Extends a pull request's changes with the unapplied changes on the target branch. <c>effectiveRevision</c> is the revision that the
    /// clusters still run.
    /// </summary>
    /// <exception cref="IOException">A revision is missing, or the local Git mirror is damaged.</exception>
    public Proposal IncludeChangesSince(string effectiveRevision, Proposal proposal)
    {
        var before = ReadState(effectiveRevision);
        var target = ReadState(proposal.Target);
        var changedKeys = proposal.Changes.Select(change => change.Cluster).ToHashSet();
        var after = target with
        {
            Manifests =
            [
                .. target.Manifests.Where(manifest => !changedKeys.Contains(manifest.Key)),
                .. proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>(),
            ],
            Findings = target.Findings.RemoveAll(finding => finding.Subject is not { } subject || changedKeys.Contains(subject)),
        };
        return proposal with { Changes = ProposedChanges.Compute(before, after, FindDefiningFiles(before)) };
    }

    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public ImmutableArray<Finding> FindRemainingErrors(Proposal proposal, string revision)
    {
        var state = ReadState(revision);
        var errors = state.Findings.Where(IsError).ToList();
        var truncations = new TruncatedFiles(_reader, path => mirror.ReadFileVersions(revision, path));
        return
        [
            .. proposal
                .Findings.Where(IsError)
                .DistinctBy(finding => finding.Subject is { } subject ? $"{subject}" : finding.Location.Path)
                .Select(FindCurrentError)
                .OfType<Finding>(),
        ];

        Finding? FindCurrentError(Finding finding) =>
            errors.Find(error => IsOfSameManifest(error, finding)) ?? (IsStillLost(finding) ? finding : null);

        bool IsStillLost(Finding finding) =>
            (finding.Rule == RepositoryValidationRules.NothingDefined.Id || finding.Rule == RepositoryValidationRules.FileTruncated.Id)
            && finding is { Subject: { } cluster, Location.Path: var file }
            && mirror.HasPath(revision, file)
            && FindLostManifests(new() { [cluster] = file }, state, state.Findings, Targets.Read(revision).Paths, truncations).Any();
    }

    private static bool IsOfSameManifest(Finding first, Finding other) =>
        first.Subject == other.Subject && (first.Subject is not null || first.Location.Path == other.Location.Path);

    /// <exception cref="IOException">The commit is missing, or the local Git mirror is damaged.</exception>
    public Proposal WithMergedManifests(Proposal proposal, string mergeCommit)
    {
        var manifests = ReadManifests(mergeCommit);
        return proposal with
        {
            Changes =
            [
                .. proposal.Changes.Select(change =>
                    manifests.TryGetValue(change.Cluster, out var manifest) ? change with { Manifest = manifest } : change
                ),
            ],
        };
    }

    /// <summary>
    /// Returns an error for each cluster whose manifest file would be empty, invalid or truncated after the merge. The operator would keep
    /// managing these clusters.
    /// </summary>
    private IEnumerable<Finding> FindLostManifests(
        Dictionary<ClusterKey, string> paths,
        DesiredState after,
        ImmutableArray<Finding> findings,
        RevisionPaths files,
        TruncatedFiles truncations,
        DesiredState? before = null
    ) =>
        LostManifests.Find(
            paths,
            new("", mirror.Options.Url, mirror.Options.Path, []),
            files,
            after.Manifests,
            findings,
            exists: _ => false,
            isReleased: _ => false,
            truncations,
            cluster => before?.Manifests.FirstOrDefault(manifest => manifest.Key == cluster)?.Origin
        );

    /// <summary>Returns the file that defines each cluster, including clusters whose manifests are invalid.</summary>
    private Dictionary<ClusterKey, string> FindDefiningFiles(DesiredState state)
    {
        var paths = state.Manifests.ToDictionary(manifest => manifest.Key, manifest => manifest.Location.Path);
        foreach (var error in state.Findings.Where(finding => IsError(finding) && finding.Subject is { } key && IsCluster(key)))
        {
            paths.TryAdd(error.Subject!.Value, error.Location.Path);
        }

        return paths;
    }

    private bool IsCluster(ClusterKey key) => kinds.Any(kind => kind.DefinesCluster && kind.Domain == key.Domain);

    private static bool IsError(Finding finding) => finding.Severity == FindingSeverity.Error;

    private static ReviewBlocker? FindReadBlocker(RevisionFiles files) =>
        files switch
        {
            RevisionFiles.PathMissing missing => new ReviewBlocker(
                ProposalBlockers.PathMissing,
                missing.Message.TrimEnd('.'),
                "Restore the folder that the operator watches",
                []
            ),
            RevisionFiles.Empty empty => new ReviewBlocker(
                ProposalBlockers.NoManifests,
                empty.Message.TrimEnd('.'),
                "Keep at least one YAML file in the folder that the operator watches",
                []
            ),
            RevisionFiles.TooLarge tooLarge => CreateSizeBlocker(tooLarge.Message),
            RevisionFiles.BuildFailed { Error: var error } => new ReviewBlocker(
                ProposalBlockers.BuildFailed,
                $"{error.Location}: {error.Message.TrimEnd('.')}",
                "Correct the error and push again. If you merge now, the operator cannot update any cluster until the build is fixed",
                []
            ),
            _ => null,
        };

    private static ReviewBlocker CreateSizeBlocker(string message) =>
        new(ProposalBlockers.TooLarge, message.TrimEnd('.'), "Reduce the size of the pull request", []);

    private DesiredState ReadState(string revision) => Targets.Read(revision).State;
}
