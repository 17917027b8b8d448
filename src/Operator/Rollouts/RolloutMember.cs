namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// The state of one cluster in a rollout. The planner decides only the transition from <see cref="Pending"/> to <see cref="Updating"/>.
/// All other transitions follow from Git, the cluster's report and the clock.
/// </summary>
/// <remarks>
/// <code>
///          commit           wave starts            healthy            soak time         rollout ends
/// Settled -------> Pending ------------> Updating --------> Soaking -----------> Done --------------> Settled
///                                            |                 ^
///                                            +----> Failed ----+
/// </code>
/// A commit can move a cluster from any state to <see cref="Pending"/>, <see cref="Suspended"/> or <see cref="Invalid"/>.
/// </remarks>
internal enum RolloutStage
{
    /// <summary>The cluster runs the spec in Git and takes no part in the rollout.</summary>
    Settled,

    /// <summary>Git has a spec that the cluster has not received.</summary>
    Pending,

    /// <summary>The cluster has received the spec in Git and is not healthy yet.</summary>
    Updating,

    /// <summary>The cluster is healthy, and its wave's soak time is running.</summary>
    Soaking,

    /// <summary>The cluster has run the spec in Git through its wave's soak time.</summary>
    Done,

    /// <summary>The cluster failed after it received its spec, and has not been healthy since.</summary>
    Failed,

    /// <summary>The manifest disables reconciliation. The cluster tests nothing, and its wave does not wait for it.</summary>
    Suspended,

    /// <summary>The manifest or a changed selected resource is invalid, so the cluster's wave cannot complete.</summary>
    Invalid,
}

/// <summary>The facts about one cluster that Git defines, and the stage that follows from them.</summary>
/// <param name="WaveIndex">The position of the cluster's wave in <see cref="Waves.All"/>.</param>
/// <param name="Desired">The manifest in Git, or null if that manifest is invalid.</param>
/// <param name="RunningSpec">The digest of the spec that the cluster has received, or null for a new cluster.</param>
internal sealed record RolloutMember(ClusterKey Key, int WaveIndex, ManifestDigest? Desired, string? RunningSpec)
{
    public required RolloutEntry? Entry { get; init; }

    /// <summary>The known good specs that the cluster ran before its current spec, oldest first.</summary>
    public required ImmutableArray<string> FormerSpecs { get; init; }

    /// <summary>The manifest that the cluster has received, or null if it is unknown. Reading it may render an old revision.</summary>
    public required Lazy<ManifestDigest?> RunningManifest { get; init; }

    /// <summary>The manifest that the cluster last ran outside a rollout. Null if it is unknown or the cluster has no entry.</summary>
    public ManifestDigest? SettledManifest { get; init; }

    /// <summary>The manifest that the cluster's rollback undoes. Null if it is unknown or the cluster is not behind.</summary>
    public ManifestDigest? UndoneManifest { get; init; }

    public required ClusterOutcome Outcome { get; init; }

    /// <summary>The time at which the outcome will have lasted for the wave's soak time.</summary>
    public required DateTimeOffset SoakEnd { get; init; }

    public required DateTimeOffset Now { get; init; }

    public bool IsSuspended { get; init; }

    /// <summary>
    /// True if holding the cluster would protect nothing. Either it replaces another cluster in the same file and does not exist yet, or it
    /// has the spec already and repeats its test because the rollout's record is missing.
    /// </summary>
    public bool StartsImmediately { get; init; }

    /// <summary>True if the manifest in Git belongs to another wave than the manifest that the cluster ran before the rollout.</summary>
    public bool HasMoved { get; init; }

    /// <summary>The digests of the resources in Git that the cluster skips now. Null if they are unknown.</summary>
    public ImmutableArray<string>? SkippedResourceDigests { get; init; }

    /// <summary>The digests of the health problems that the cluster has now. Null if they are unknown.</summary>
    public ImmutableArray<string>? ProblemDigests { get; init; }

    /// <summary>A health problem that began with the change and the way to approve it, or null if there is no such problem.</summary>
    public (string Problem, string Approval)? Regression { get; init; }

    /// <summary>The name of a selected resource that the cluster skips because of the change, or null if there is none.</summary>
    public string? LostResource { get; init; }

    /// <summary>True if the manifest or one of its selected resources cannot be read, so that its edits are unknown.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>True if the newest revision changes the unreadable files. False if the rollout has already recorded that.</summary>
    public bool HasUnreadableEdits { get; init; }

    /// <summary>True if the cluster cannot reach its running spec without a fix or an approval, even outside a rollout.</summary>
    public bool IsBlocked { get; init; }

    /// <summary>True if the cluster's current report requests an approval.</summary>
    public bool RequestsApproval { get; init; }

    /// <summary>The edits of the newest revision and any other differences from the running spec that are not recorded yet.</summary>
    public ImmutableArray<FieldEdit> Edits { get; init; } = [];

    /// <summary>
    /// True if the previous revision had no valid manifest for the cluster. <see cref="Edits"/> then lists all differences from the
    /// running spec, some of which the rollout may have recorded already.
    /// </summary>
    public bool IsReturning { get; init; }

    /// <summary>The manifest to which the newest revision applied its edits, or null if it is unknown.</summary>
    public ManifestDigest? PreviousManifest { get; init; }

    /// <summary>The abbreviated commits that made <see cref="Edits"/>.</summary>
    public ImmutableArray<string> Commits { get; init; } = [];

    public RolloutStage Stage =>
        this switch
        {
            { IsSuspended: true } => RolloutStage.Suspended,
            { IsBehind: true } => RolloutStage.Pending,
            { HasFailed: true } => RolloutStage.Failed,
            { IsInvalid: true } => RolloutStage.Invalid,
            { HasStarted: false } => RolloutStage.Settled,
            { Entry.Kind: EntryKind.Done } => RolloutStage.Done,
            { Outcome: not ClusterOutcome.Healthy } => RolloutStage.Updating,
            { Entry.Kind: EntryKind.Started } when Now < SoakEnd => RolloutStage.Soaking,
            _ => RolloutStage.Done,
        };

    public bool IsBehind => Desired is not null && RunningSpec is not null && Desired.Spec != RunningSpec;

    public bool IsInvalid => Desired is null || IsUnreadable || LostResource is not null;

    /// <summary>True if the cluster has received its current spec from a rollout that has not ended for it.</summary>
    public bool HasStarted => Entry is { Kind: not EntryKind.Settled };

    /// <summary>A failure counts until the cluster is healthy again, even if a restarted operator has not observed it yet.</summary>
    public bool HasFailed =>
        HasStarted
        && Outcome switch
        {
            ClusterOutcome.Failed => true,
            ClusterOutcome.Healthy => false,
            _ => Entry!.HasFailed,
        };

    /// <summary>True if the cluster's current spec has passed its soak time without a later failure, or predates the rollout.</summary>
    public bool RunsKnownGoodSpec => Entry?.Kind == EntryKind.Done ? !HasFailed : Entry?.Kind != EntryKind.Started;

    public bool IsRollback => FormerSpecs.Any(IsDesiredSpec);

    /// <summary>
    /// True if Git undoes the cluster's change. A cluster whose tombstone is withdrawn must not keep its previous manifest, which would
    /// continue the deletion.
    /// </summary>
    public bool IsWithdrawal => IsRollback || IsTombstoneWithdrawn;

    private bool IsTombstoneWithdrawn => RunningManifest.Value?.Tombstone is { } tombstone && tombstone != Desired?.Tombstone;

    /// <summary>True if a pending cluster does not wait for its wave.</summary>
    public bool SkipsWaves => StartsImmediately || IsWithdrawal;

    /// <summary>
    /// True if the running manifest of a pending cluster may contain an unapplied change that Git no longer has. Such a change can be
    /// waiting for a maintenance window or a disruption slot. A rollback remains in effect unless Git applies an undone edit again.
    /// </summary>
    public bool IsSuperseded
    {
        get
        {
            var runningManifest = RunningManifest.Value;
            if (runningManifest is null || runningManifest.Tombstone is not null || runningManifest.HasApprovalMissingFrom(Desired!))
            {
                return true;
            }

            return Entry?.Kind switch
            {
                EntryKind.RollingBack => UndoneManifest is null || UndoneManifest.ListEditsSince(runningManifest).Any(MayContainEdit),
                EntryKind.Started => LastAppliedManifest is null
                    || !runningManifest.ListEditsSince(LastAppliedManifest).All(Desired!.HasEdit),
                _ => false,
            };
        }
    }

    /// <summary>The manifest from which a started cluster's change began, or null if it is unknown.</summary>
    private ManifestDigest? LastAppliedManifest
    {
        get
        {
            if (FormerSpecs.IsEmpty || SettledManifest is null)
            {
                return null;
            }

            var newestFormerSpec = FormerSpecs[^1];
            return SettledManifest.Spec.StartsWith(newestFormerSpec, StringComparison.Ordinal) ? SettledManifest : null;
        }
    }

    /// <summary>True if the pending spec may be the fix for a broken cluster. It waits only for the tests of its own edits.</summary>
    public bool IsUrgent => HasFailed || IsBlocked;

    /// <summary>True if the cluster's update needs an approval, and Git has no new approval for the cluster.</summary>
    public bool AwaitsApproval =>
        RequestsApproval
        && Stage == RolloutStage.Updating
        && !(RunningManifest.Value is { } running && Desired!.HasApprovalMissingFrom(running));

    /// <summary>True if the cluster counts toward its wave's <c>atOnce</c> limit.</summary>
    public bool IsChanging =>
        Entry is { Kind: EntryKind.Started or EntryKind.RollingBack }
        && Outcome == ClusterOutcome.InProgress
        && Desired?.Spec == RunningSpec
        && !IsSuspended;

    /// <summary>Returns whether Git has a spec from <see cref="FormerSpecs"/>, whose digests may be abbreviated.</summary>
    public bool IsDesiredSpec(string formerSpec) => Desired?.Spec.StartsWith(formerSpec, StringComparison.Ordinal) == true;

    /// <summary>
    /// Returns whether the manifest in Git may still contain an edit. The answer is true if it cannot be determined, because the manifest
    /// is invalid or the edit stands for many fields.
    /// </summary>
    public bool MayContainEdit(FieldEdit edit)
    {
        if (Desired is null || Desired.HasEdit(edit))
        {
            return true;
        }

        return edit.IsEntireSpec && IsBehind;
    }

    /// <summary>
    /// Returns whether the newest revision edits a list again before the cluster has received an earlier edit of it. The new list may still
    /// contain the earlier edit, unless it returns to the value that the edit replaced.
    /// </summary>
    public bool BuildsOnUnreceivedEdit(FieldEdit edit)
    {
        if (MayContainEdit(edit) || Desired!.UndoesEdit(edit))
        {
            return false;
        }

        var wasReplacedEarlier = PreviousManifest is not null && !PreviousManifest.HasEdit(edit);
        return !wasReplacedEarlier && !HasReceivedEdit(edit) && Desired.HasDifferentList(edit.Field, RunningManifest.Value);
    }

    public bool HasReceivedEdit(FieldEdit edit) => RunningManifest.Value is { } runningManifest && runningManifest.HasEdit(edit);
}
