using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Reconcile.Applied;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Charts;
using k8s;

namespace GitOpsOperator.Operator.Applied.Plans;

/// <summary>Finds and drafts the applied clusters of a change, for a pull request or for the <c>plan</c> command.</summary>
internal sealed class AppliedPlanner(
    OperatorConfiguration configuration,
    IKubernetes client,
    IEnumerable<IClusterDomain> domains,
    ClusterSupervisor supervisor,
    BackedUpClusters backedUpClusters,
    StopSwitch stopSwitch,
    TimeProvider time
)
{
    public async Task<ChangeSet> ReadChangesAsync(AppliedChange change, CancellationToken cancellationToken)
    {
        var prediction = new AppliedPrediction(configuration, client, domains, change.FindManager ?? supervisor.Owners.FindManager, change);
        var objectEffects = await prediction.PredictAsync(cancellationToken);
        var otherServers = prediction.ListVisibleServers().Except(objectEffects.Select(effect => effect.Review.Cluster)).ToList();
        var serverEffects = await prediction.ReadUnchangedServersAsync(otherServers, cancellationToken);
        var account = change.Repository?.ServiceAccount ?? configuration.AppliedObjects.Scope.ServiceAccount;
        Dictionary<ClusterKey, AppliedEffect> effects = [];
        foreach (var candidate in objectEffects.Concat(serverEffects))
        {
            var effect = await Impersonation.RunAsync(account, () => prediction.AddSelectedObjectsAsync(candidate, cancellationToken));
            if (!effect.IsUnchanged || objectEffects.Contains(candidate))
            {
                effects[effect.Review.Cluster] = effect;
            }
        }

        var inputs = await ReadInputsAsync(change.Objects, [.. effects.Values], cancellationToken);
        var unreadServers = otherServers.Except(serverEffects.Select(effect => effect.Review.Cluster)).ToImmutableArray();
        var hasSelectableObjects = ObjectChange
            .List(change.Releases)
            .Exists(objects => Modules.AllKinds.Any(kind => !kind.DefinesCluster && kind.Name == objects.Latest.Kind));
        return new()
        {
            TotalClusterCount = effects.Count,
            Clusters = [.. effects.Values.Select(effect => new ClusterChange(effect.Review, CreateRequest(effect, change, inputs)))],
            Planner = new(
                (manifest, revision, token) =>
                    Impersonation.RunAsync(account, () => DraftAsync(effects[manifest.Key], manifest, revision, change, token)),
                change.DescribeError
            ),
            ListUnchangedManifests = () => serverEffects.Select(effect => effect.Previous!),
            UnreadClusters = unreadServers,
            Findings = [.. prediction.Findings],
            SkippedChecks =
            [
                .. prediction.NotChecked,
                .. from key in hasSelectableObjects ? unreadServers : []
                select $"the effect on alerts: {key} may select the changed objects, but the input contains no valid manifest of it",
            ],
        };
    }

    /// <summary>Reads the objects of the selected applied clusters that exist.</summary>
    public async Task<List<LiveObject>> ListObjectsAsync(Predicate<ClusterKey> isSelected, CancellationToken cancellationToken)
    {
        var clusters =
            from entry in domains.SelectMany(domain => domain.KnownOrigins)
            join kind in configuration.AppliedKinds on entry.Key.Domain equals kind.Domain
            where entry.Value.Repository == AppliedSource.Url && isSelected(entry.Key)
            select (kind, entry.Key);
        List<LiveObject> objects = [];
        foreach (var (kind, key) in clusters)
        {
            if (await AppliedObjectReader.FindAsync(client, kind, key, cancellationToken) is { } live)
            {
                objects.Add(new(kind, key, live));
            }
        }

        return objects;
    }

    /// <summary>Sets <see cref="ClusterSupervisor.OfferedToGit"/> in a command, which does not follow the objects.</summary>
    public async Task<ImmutableHashSet<ClusterKey>> LoadOffersAsync(
        Predicate<ClusterKey> isSelected,
        CancellationToken cancellationToken
    ) =>
        supervisor.OfferedToGit = [
            .. from item in await ListObjectsAsync(isSelected, cancellationToken)
            where item.Resource.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Git
            select item.Key,
        ];

    /// <summary>Creates requests for the existing applied clusters, for a command that observes the clusters directly.</summary>
    public async Task<(List<PlanRequest> Requests, List<Finding> Findings)> ReadLiveObjectsAsync(
        Predicate<ClusterKey> isSelected,
        CancellationToken cancellationToken
    )
    {
        var liveObjects = await ListObjectsAsync(isSelected, cancellationToken);
        var objects = liveObjects.ConvertAll(item => AppliedManifest.Read(item.Kind, item.Resource, configuration.AppliedPolicy));
        var inputs = await ReadInputsAsync(ProposedObjects.None, effects: [], cancellationToken);
        var requests = objects
            .Where(item => item.Manifest is not null)
            .Select(item => new PlanRequest(item.Manifest!, CreateSource(item), inputs));
        return ([.. requests], [.. objects.SelectMany(item => item.Findings)]);
    }

    private ManifestRevision CreateSource(AppliedManifest applied) =>
        new(AppliedSource.Url, applied.Revision, configuration.AppliedObjects.Mode)
        {
            Policy = configuration.AppliedPolicy,
            Approvals = applied.Manifest!.Approvals,
        };

    private async Task<PlanInputs> ReadInputsAsync(
        ProposedObjects objects,
        List<AppliedEffect> effects,
        CancellationToken cancellationToken
    ) =>
        new()
        {
            Baselines = new(
                effects
                    .Where(effect => effect.Previous is not null)
                    .ToDictionary(effect => effect.Review.Cluster, effect => new Baseline(effect.Previous!, effect.Review.Fields))
            ),
            Statuses = await backedUpClusters.ReadAsync(cancellationToken) is { } uids
                ? new(RecordedClusterStatuses.None with { BackedUpUids = uids })
                : new(Value: null, $"missing permission to read ConfigMap {backedUpClusters.Location}"),
            Objects = new(objects),
            Links = [],
            Windows = new(new(configuration.AppliedObjects.Windows, time)),
            Halts = new(PlanInputs.ListHalts(stopSwitch.StopDenial?.Reason, branchError: null)),
        };

    private PlanRequest? CreateRequest(AppliedEffect effect, AppliedChange change, PlanInputs inputs)
    {
        if (effect.Object is null)
        {
            return null;
        }

        var source = CreateSource(effect.Object) with
        {
            IsDraft = true,
            IsProposal = change.Repository is not null,
            ChecksOnlyRestrictions = effect.IsUnchanged,
        };
        return new(effect.Review.ChartManifest!, source, inputs);
    }

    private async Task<PlanDraft> DraftAsync(
        AppliedEffect effect,
        ClusterManifest manifest,
        ManifestRevision revision,
        AppliedChange change,
        CancellationToken cancellationToken
    )
    {
        var domain = domains.Single(candidate => candidate.Domain == manifest.Key.Domain);
        var draft = await domain.PlanAsync(manifest, revision, cancellationToken);
        if (effect.DeleteWithUid is not null && draft.Simulation.Stop?.Fixes is [BlockerFix.DeleteCluster { Uid: var uid }])
        {
            // Like the loop, the plan learns the cluster's UID from the refusal of another one.
            draft = await domain.PlanAsync(effect.DeleteWithUid(uid).Manifest!, revision, cancellationToken);
        }
        else if (effect.DeleteWithUid is not null && draft.Simulation is { IsStopped: true, Stop: { } blocker })
        {
            // The blocker hides the UID from the plan, but does not keep the loop from deleting the cluster.
            var simulation = draft.Simulation with { Steps = [], Summary = default, Verdict = PlanVerdict.NothingToDo, Stop = null };
            draft = new(simulation, [new() { NotChecked = [$"the steps that delete {manifest.Key}: {blocker.Reason}"] }]);
        }

        var keepsRunning = effect.DeleteWithUid is not null && draft.Simulation.Verdict == PlanVerdict.Suspended;
        var stop = change.Repository is null && !draft.Simulation.Steps.IsEmpty ? stopSwitch.StopDenial : null;
        var hold = stop is null ? effect.Hold : new(stop.Rule, stop.Reason, stop.Remediation!);
        return draft with
        {
            Simulation = draft.Simulation with
            {
                Source = $"{effect.Review.Location}",
                Commit = "the next apply",
                Stop = AddApprovalHint(draft.Simulation.Stop, manifest.Key),
            },
            Findings = draft.Findings.Add(keepsRunning ? PlanFindings.None : effect.Findings),
            ReportedBlocker = hold is null ? draft.ReportedBlocker : (hold, PlanVerdict.Waits),
        };
    }

    internal static Blocker? AddApprovalHint(Blocker? stop, ClusterKey key) =>
        stop?.Approval is { } digest
        && Modules.AllKinds.Any(kind => kind.Domain == key.Domain && kind is { ApiGroup: ManifestKind.Group, AppliedResource: not null })
            ? stop with
            {
                Remediation = $"{stop.Remediation}. In a Helm chart, set spec.approve: \"{digest}\" instead",
            }
            : stop;
}

internal sealed record LiveObject(ManifestKind Kind, ClusterKey Key, CustomObject Resource);

/// <summary>The effect of a change on one applied cluster.</summary>
/// <param name="Review">The changed fields, or the reason why the cluster cannot be planned.</param>
internal sealed record AppliedEffect(ClusterReview Review)
{
    /// <summary>The valid object to plan, or null.</summary>
    public AppliedManifest? Object { get; init; }

    /// <summary>The manifest of the live object. Null if that object is missing or invalid, or if the change deletes it.</summary>
    public ClusterManifest? Previous { get; init; }

    /// <summary>The reason why the operator would not use the object yet, or null.</summary>
    public Blocker? Hold { get; init; }

    /// <summary>The consequences that the simulation does not show.</summary>
    public PlanFindings Findings { get; init; } = PlanFindings.None;

    /// <summary>True if the change edits neither the cluster's object nor an object that the cluster selects.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Creates the manifest that deletes the cluster with a given UID. Null unless the change stops the cluster.</summary>
    public Func<string, AppliedManifest>? DeleteWithUid { get; init; }
}
