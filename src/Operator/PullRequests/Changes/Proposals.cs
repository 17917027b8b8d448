using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Rendering;

namespace GitOpsOperator.Operator.PullRequests.Changes;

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
    public Proposal MeasureOrRejectOverBudget(Proposal proposal, bool isTrusted)
    {
        try
        {
            return memory?.MeasureAndEnforceBudget(proposal, isTrusted) ?? proposal;
        }
        catch (OverBudgetException exception)
        {
            return Proposal.CreateOverBudget(proposal.Target, proposal.Head, exception.Message);
        }
    }

    /// <param name="head">The pull request's head commit, which must already be fetched.</param>
    /// <exception cref="IOException">The local Git mirror is damaged, or the target revision is too large.</exception>
    public Proposal CompareWithTarget(string target, string head)
    {
        var mergeOutcome = mirror.Merge(target, head);
        return mergeOutcome is MergeOutcome.Merged merge
            ? CompareWithinBudget(target, head, merge.Tree)
            : Proposal.CreateUnusable(target, head, UnusableProposals.CreateMergeBlocker(mergeOutcome));
    }

    /// <summary>Returns the changes of a commit that has no predecessor.</summary>
    public Proposal ReadAllAsNew(string commit)
    {
        var state = ReadState(commit);
        var changes = ProposedChanges.Compute(state with { Manifests = [] }, state, pathsByCluster: []);
        return new(commit, commit, changes.Length, changes, state.Findings, ErrorsBefore: 0, Blocker: null);
    }

    /// <summary>Returns the valid manifests that are in effect after the merge.</summary>
    public List<ClusterManifest> ListMergedManifests(Proposal proposal)
    {
        var unchangedManifests = ReadState(proposal.Target)
            .Manifests.ExceptBy(proposal.Changes.Select(change => change.Cluster), manifest => manifest.Key);
        return [.. unchangedManifests, .. proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>()];
    }

    public RevisionPair PairRevisions(Proposal proposal) =>
        mirror.PairWithMerge(proposal.Target, proposal.Head, () => memory?.CreateHeadMeter());

    public void PreloadTarget(string revision) => Targets.Read(revision);

    private Proposal CompareWithinBudget(string target, string head, string mergedTree)
    {
        // Read the target branch first, so that only the changed files count against the pull request's memory budget.
        PreloadTarget(target);
        try
        {
            using var meter = memory?.CreateHeadMeter();
            Action<long>? trackMemory = meter is null ? null : meter.TrackMemory;
            var mergedFiles = mirror.ReadPullRequestFiles(mergedTree, "the merge result", trackMemory);
            return CompareMergedFiles(target, head, mergedTree, mergedFiles, meter);
        }
        catch (OverBudgetException exception)
        {
            return Proposal.CreateOverBudget(target, head, exception.Message);
        }
    }

    private Proposal CompareMergedFiles(string target, string head, string tree, RevisionFiles files, IReadingMeter? meter)
    {
        files = files.RejectLostSource(Targets.Read(target).Sources, path => mirror.HasInTree(tree, path));
        if (UnusableProposals.FindReadBlocker(files) is { } blocker)
        {
            return Proposal.CreateUnusable(target, head, blocker);
        }

        var content = (RevisionFiles.Read)files;
        var targetState = ReadState(target);
        var mergedState = _reader.ReadWithoutCaching(content.Files, content.Refused, content.Skipped, meter);
        var findings = content.Findings.AddRange(mergedState.Findings);
        var pathsByCluster = FindDefiningFiles(targetState);
        var truncations = new ProposedTruncations(mirror, _reader, target, tree);
        truncations.AddClustersOfTruncatedFiles(pathsByCluster);
        findings = findings.AddRange(
            FindLostManifests(pathsByCluster, mergedState, findings, new(content), truncations.AfterMerge, targetState)
        );
        var newFindings = Targets.Read(target).ExistingFindings.FindIntroducedFindings(findings, content.Files);

        // Report a removed cluster even if the target branch already has an unreadable file. Such a file only delays the moment when the
        // operator stops managing the cluster.
        var relevantFindings = findings.RemoveAll(finding => finding.Subject is null && !newFindings.Contains(finding));
        var reviewedState = mergedState with { Findings = relevantFindings };
        var clusterCount = pathsByCluster.Keys.Union(mergedState.Manifests.Select(manifest => manifest.Key)).Count();
        var changes = ProposedChanges.Compute(targetState, reviewedState, pathsByCluster);
        var existingErrorCount = findings.Except(newFindings).Count(IsError);
        var proposal = new Proposal(target, head, clusterCount, changes, newFindings, existingErrorCount, Blocker: null)
        {
            Approvals = mergedState.Approvals,
            InvalidClusters = ProposedChanges.FindInvalidClusters(targetState, reviewedState, pathsByCluster),
            ServerDigests = ReviewedPlans.ComputeDigests(mergedState.Manifests.Where(manifest => ChangeSet.IsServer(manifest.Key))),
            Bytes = mergedState.Bytes,
        };
        proposal = AddPrerequisites(ExistingFindings.AddWarnings(proposal, targetState.Findings, findings), tree, content);
        proposal = AddUnreadPaths(proposal, mergedState.Manifests, content);
        return AddEffectsOfOtherObjects(proposal, targetState.Manifests) with
        {
            Links = ClusterLink.ListEssential(targetState.Manifests, mergedState.Manifests),
        };
    }

    private Proposal AddUnreadPaths(Proposal proposal, ImmutableArray<ClusterManifest> manifests, RevisionFiles.Read mergedFiles)
    {
        var selectingDomains = kinds.Where(kind => kind.ControllerAnnotation is not null).Select(kind => kind.Domain);
        if (!proposal.Changes.IsEmpty || !manifests.Any(manifest => selectingDomains.Contains(manifest.Key.Domain)))
        {
            return proposal;
        }

        if (proposal.UnreadPrerequisitesReason is not null)
        {
            return proposal with { UnreadPaths = ["too many files"] };
        }

        var scope = new RepositoryScope(Name: "", mirror.Options.Url, mirror.Options.Path, FormerUrls: []);
        bool IsRead(string path) => scope.Contains(path) || mergedFiles.Inputs.Contains(path);
        return proposal with
        {
            MayAffectOnlySelectedResources = true,
            UnreadPaths = [.. PairRevisions(proposal).ListChangedManifestFiles(new(kinds), IsRead)],
        };
    }

    private static Proposal AddEffectsOfOtherObjects(Proposal proposal, ImmutableArray<ClusterManifest> manifests)
    {
        var restrictions = proposal
            .Prerequisites.Concat(proposal.RemovedPrerequisites)
            .Where(item => item.Kind is "ResourceQuota" or "LimitRange" or "Namespace")
            .ToList();
        var objects = ProposedObjects.None.With(proposal.Prerequisites) with { Removed = proposal.RemovedPrerequisites };
        var unchangedManifests = manifests.ExceptBy(proposal.Changes.Select(change => change.Cluster), manifest => manifest.Key);
        bool IsRestricted(ClusterManifest manifest) =>
            restrictions.Exists(item => item.AppliesTo(manifest.Key.Namespace))
            || ManifestReferences.ListLost(manifest, objects).Any()
            || ManifestReferences.ListComparableSecrets(manifest, objects).Any();
        return proposal with
        {
            RestrictedManifests = [.. unchangedManifests.Where(IsRestricted)],
            UncheckedEdits = [.. manifests.SelectMany(manifest => ManifestReferences.ListEditedObjects(manifest, objects))],
            PasswordChecks =
            [
                .. from manifest in manifests
                from secret in ManifestReferences.ListComparableSecrets(manifest, objects)
                select $"whether Secret {secret} changes a password of {manifest.Key}",
            ],
        };
    }

    private Proposal AddPrerequisites(Proposal proposal, string mergedTree, RevisionFiles.Read mergedFiles)
    {
        var existingItems = Targets.Read(proposal.Target).PrerequisitesWithoutData;
        var renderedItems = mergedFiles.ListPrerequisites().ToList();
        var outsideItems = mirror.ReadOutsidePrerequisites(proposal.Target, mergedTree, mergedFiles.Inputs);

        // If the configured path defines an object, an outside object with the same name belongs to another environment.
        var items = renderedItems.UnionBy(outsideItems ?? [], item => item.Key).ToList();
        return proposal with
        {
            Prerequisites = [.. items.Where(item => !existingItems.Contains(item.WithoutData()))],
            RemovedPrerequisites = [.. existingItems.ExceptBy(items.Select(item => item.Key), item => item.Key)],
            UnreadPrerequisitesReason = outsideItems is null ? "the changes outside the configured path are too large" : null,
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

    /// <summary>Returns the changes between two revisions of the target branch, or null if the mirror lacks the older one.</summary>
    public Proposal? CompareRevisions(string older, string newer)
    {
        if (!mirror.HasCommit(older))
        {
            return null;
        }

        var (olderState, newerState) = (ReadState(older), ReadState(newer));
        var changes = ProposedChanges.Compute(olderState, newerState, FindDefiningFiles(olderState));
        return new(older, newer, changes.Length, changes, Findings: [], ErrorsBefore: 0, Blocker: null)
        {
            Approvals = newerState.Approvals,
        };
    }

    /// <summary>
    /// Extends a pull request's changes with the unapplied changes on the target branch. <c>effectiveRevision</c> is the revision that the
    /// clusters still run.
    /// </summary>
    /// <exception cref="IOException">A revision is missing, or the local Git mirror is damaged.</exception>
    public Proposal IncludeChangesSince(string effectiveRevision, Proposal proposal)
    {
        var effectiveState = ReadState(effectiveRevision);
        var targetState = ReadState(proposal.Target);
        var changedKeys = proposal.Changes.Select(change => change.Cluster).ToHashSet();
        var unchangedManifests = targetState.Manifests.Where(manifest => !changedKeys.Contains(manifest.Key));
        var changedManifests = proposal.Changes.Select(change => change.Manifest).OfType<ClusterManifest>();
        var unchangedClusterFindings = targetState.Findings.Where(finding =>
            finding.Subject is { } subject && !changedKeys.Contains(subject)
        );
        var mergedState = targetState with
        {
            Manifests = [.. unchangedManifests, .. changedManifests],
            Findings = [.. unchangedClusterFindings],
        };
        return proposal with { Changes = ProposedChanges.Compute(effectiveState, mergedState, FindDefiningFiles(effectiveState)) };
    }

    /// <exception cref="IOException">The revision is missing, or the local Git mirror is damaged.</exception>
    public ImmutableArray<Finding> FindRemainingErrors(Proposal proposal, string revision)
    {
        var desiredState = ReadState(revision);
        var currentErrors = desiredState.Findings.Where(IsError).ToList();
        var truncations = new TruncatedFiles(_reader, path => mirror.ReadFileVersions(revision, path));
        var proposalErrors = proposal.Findings.Where(IsError).DistinctBy(finding => finding.Subject?.ToString() ?? finding.Location.Path);
        List<Finding> remainingErrors = [];
        foreach (var proposalError in proposalErrors)
        {
            if (currentErrors.Find(error => IsOfSameManifest(error, proposalError)) is { } currentError)
            {
                remainingErrors.Add(currentError);
            }
            else if (IsManifestStillLost(proposalError, revision, desiredState, truncations))
            {
                remainingErrors.Add(proposalError);
            }
        }

        return [.. remainingErrors];
    }

    private bool IsManifestStillLost(Finding error, string revision, DesiredState desiredState, TruncatedFiles truncations)
    {
        var isLostManifestError =
            error.Rule == RepositoryValidationRules.NothingDefined.Id || error.Rule == RepositoryValidationRules.FileTruncated.Id;
        if (!isLostManifestError || error.Subject is not { } cluster)
        {
            return false;
        }

        var isFileDeleted = !mirror.HasPath(revision, error.Location.Path);
        if (isFileDeleted)
        {
            return false;
        }

        var pathsByCluster = new Dictionary<ClusterKey, string> { [cluster] = error.Location.Path };
        return FindLostManifests(pathsByCluster, desiredState, desiredState.Findings, Targets.Read(revision).Paths, truncations).Any();
    }

    private static bool IsOfSameManifest(Finding first, Finding second)
    {
        if (first.Subject is null && second.Subject is null)
        {
            return first.Location.Path == second.Location.Path;
        }

        return first.Subject == second.Subject;
    }

    /// <exception cref="IOException">The commit is missing, or the local Git mirror is damaged.</exception>
    public Proposal WithMergedManifests(Proposal proposal, string mergeCommit)
    {
        var mergedManifests = ReadManifests(mergeCommit);
        var mergedChanges = proposal.Changes.Select(change =>
            change with
            {
                Manifest = mergedManifests.GetValueOrDefault(change.Cluster) ?? change.Manifest,
            }
        );
        return proposal with { Changes = [.. mergedChanges] };
    }

    /// <summary>
    /// Returns an error for each cluster whose manifest file would be empty, invalid or truncated after the merge. The operator would keep
    /// managing these clusters.
    /// </summary>
    private IEnumerable<Finding> FindLostManifests(
        Dictionary<ClusterKey, string> pathsByCluster,
        DesiredState desiredState,
        ImmutableArray<Finding> findings,
        RevisionPaths files,
        TruncatedFiles truncations,
        DesiredState? targetState = null
    ) =>
        LostManifests.FindLostManifestErrors(
            pathsByCluster,
            scope: new(Name: "", mirror.Options.Url, mirror.Options.Path, FormerUrls: []),
            files,
            desiredState.Manifests,
            findings,
            exists: _ => false,
            isReleased: _ => false,
            truncations,
            findOrigin: cluster => targetState?.Manifests.FirstOrDefault(manifest => manifest.Key == cluster)?.Origin
        );

    /// <summary>Returns the file that defines each cluster, including clusters whose manifests are invalid.</summary>
    private Dictionary<ClusterKey, string> FindDefiningFiles(DesiredState desiredState)
    {
        var pathsByCluster = desiredState.Manifests.ToDictionary(manifest => manifest.Key, manifest => manifest.Location.Path);
        foreach (var error in desiredState.Findings.Where(finding => IsError(finding) && finding.Subject is { } key && IsCluster(key)))
        {
            pathsByCluster.TryAdd(error.Subject!.Value, error.Location.Path);
        }

        return pathsByCluster;
    }

    private bool IsCluster(ClusterKey key) => kinds.Any(kind => kind.DefinesCluster && kind.Domain == key.Domain);

    private static bool IsError(Finding finding) => finding.Severity == FindingSeverity.Error;

    private DesiredState ReadState(string revision) => Targets.Read(revision).State;
}
