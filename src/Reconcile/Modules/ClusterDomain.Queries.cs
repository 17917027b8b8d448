using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Drifts;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Restarts;

namespace GitOpsOperator.Reconcile.Modules;

// Computes plans, drift reports and explanations for commands and pull requests, outside the reconcile loops.
public abstract partial class ClusterDomain<TDesired, TLive, TStep>
{
    public async Task<PlanView> PlanAsync(ClusterManifest manifest, ManifestRevision source, CancellationToken cancellationToken)
    {
        try
        {
            var desired = await BuildProposalAsync(manifest, source, cancellationToken);
            var live = await ObserveForPlanAsync(desired, FindLastObservation(manifest.Key), cancellationToken);
            Services.Connections?.EnsureReached();
            var plan = await PlanWithPreflightAsync(desired, live, cancellationToken);
            return PlanView.Create(desired.SpecRejection is { } rejection ? plan.WithPendingCommit(rejection) : plan, source);
        }
        catch (MissingSpecException exception)
        {
            return PlanView.Create(PlanGuard.CreateUnknownPlan(manifest.Key, source.Commit, exception.Blocker), source);
        }
    }

    public async Task<ImmutableArray<PlanView>> PlanAfterLossAsync(
        Loss loss,
        ClusterManifest manifest,
        ManifestRevision source,
        CancellationToken cancellationToken
    )
    {
        var desired = await BuildProposalAsync(manifest, source, cancellationToken);
        var live = await ObserveForPlanAsync(desired, FindLastObservation(manifest.Key), cancellationToken);
        Services.Connections?.EnsureReached();
        try
        {
            var plans = await PlanAfterLossAsync(loss, desired, live, cancellationToken);
            return [.. plans.Select(plan => PlanView.Create(plan, source))];
        }
        catch (Exception error) when (error is not OperationCanceledException && !ExpectedErrors.Includes(error))
        {
            return [PlanView.Create(PlanGuard.CreateUnknownPlan(desired, Guard.ReportFailure(desired, error)), source)];
        }
    }

    /// <summary>
    /// Returns one recovery plan for each member, node or zone that the cluster could lose. The result is empty if this workload type does
    /// not support recovery plans.
    /// </summary>
    protected virtual Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        TDesired desired,
        TLive live,
        CancellationToken cancellationToken
    ) => Task.FromResult(ImmutableArray<PlanForecast>.Empty);

    /// <summary>Lists the objects that the cluster should have now. The list is empty if the cluster cannot be compared.</summary>
    protected internal virtual ExpectedObjects ListExpectedObjects(TDesired desired, TLive live) => new(desired.Cluster, []);

    public async Task<ImmutableArray<DriftEntry>> FindDriftsAsync(
        ClusterManifest manifest,
        ManifestRevision source,
        CancellationToken cancellationToken
    )
    {
        var desired = await BuildProposalAsync(manifest, source, cancellationToken);
        var ledger = new DriftLedger(new(), Services.Time);
        ledger.RecordObservation(GetDrifts(await ObserveForCommandAsync(desired, cancellationToken)));
        return ExplainDrift(desired, ledger.Entries);
    }

    public async Task<string> ExplainAsync(ClusterManifest manifest, ManifestRevision source, CancellationToken cancellationToken)
    {
        var desired = await BuildProposalAsync(manifest, source, cancellationToken);
        return Explain(desired, AssumeStable(await ObserveForCommandAsync(desired, cancellationToken)), _ => false);
    }

    public string? Explain(ClusterKey cluster, Predicate<string> omitsWarning) => FindControl(cluster)?.Explain(omitsWarning);

    public PlanView? Plan(ClusterKey cluster) => FindControl(cluster)?.Plan();

    /// <summary>Explains the cluster's observed state. The default implementation returns the plan as text.</summary>
    protected internal virtual string Explain(TDesired desired, TLive live, Predicate<string> omitsWarning)
    {
        var plan = PlanWithNote(desired, live);
        return PlanText.Write(plan with { Warnings = plan.Warnings.RemoveAll(omitsWarning) });
    }

    /// <summary>
    /// Marks the live state as stable. A CLI command observes the cluster only once, so it cannot measure how long the cluster has been
    /// unchanged. The command therefore assumes that the cluster is stable.
    /// </summary>
    protected virtual TLive AssumeStable(TLive live) => live;

    /// <summary>
    /// Calls <see cref="ObserveAsync"/> for a CLI command. If the command cannot connect to a member, this method throws instead of
    /// reporting that member as unresponsive.
    /// </summary>
    /// <exception cref="Commands.CommandException">Some members cannot be reached.</exception>
    protected async Task<TLive> ObserveForCommandAsync(TDesired desired, CancellationToken cancellationToken)
    {
        var live = await ObserveAsync(desired, cancellationToken);
        Services.Connections?.EnsureReached();
        return live;
    }

    /// <summary>Observes the cluster for a manifest that may not be merged yet, without computing a plan.</summary>
    protected async Task<(TDesired Desired, TLive Live)> ObserveProposalAsync(ClusterManifest manifest, CancellationToken cancellationToken)
    {
        var desired = await BuildProposalAsync(manifest, new("", "") { IsProposal = true }, cancellationToken);
        return (desired, await ObserveForPlanAsync(desired, FindLastObservation(manifest.Key), cancellationToken));
    }

    protected string? DescribeUnresponsive(TLive live) => Services.Connections?.DescribeUnresponsive([.. ListUnresponsive(live)]);

    protected internal PlanForecast PlanWithNote(TDesired desired, TLive live)
    {
        var plan = PlanSafely(desired, live);
        return AddAnalysis(desired, live, PlannedChecks.AddTo(plan, ListReplacements(desired, plan), problems: null));
    }

    private async Task<PlanForecast> PlanWithPreflightAsync(TDesired desired, TLive live, CancellationToken cancellationToken)
    {
        var plan = PlanSafely(desired, live);
        var replacements = ListReplacements(desired, plan);
        var problems = replacements is [var first, ..]
            ? await Preflight
                .ListProblemsAsync(first.Next, View.Pods.Find(first.Cluster.Namespace, first.PodName))
                .WaitAsync(cancellationToken)
            : null;
        return AddAnalysis(desired, live, PlannedChecks.AddTo(plan, replacements, problems));
    }

    private List<PodReplacement> ListReplacements(TDesired desired, PlanForecast plan) =>
        [
            .. plan
                .Trace.Select(entry => FindReplacement(desired, (TLive)entry.Before, (TStep)entry.Step))
                .OfType<PodReplacement>()
                .Where(replacement => !replacement.IsRepair),
        ];

    private PlanForecast AddAnalysis(TDesired desired, TLive live, PlanForecast simulatedPlan)
    {
        var plan = Times.WithEstimates(simulatedPlan with { Trace = [] });
        if (plan.Summary.Restart > 0 && GetDrifts(live).FirstOrDefault(fact => fact.IsAddition) is { } addition)
        {
            plan = plan.WithWarning(
                $"the plan cannot predict the effect of settings that were added outside Git, such as {addition.Location}"
            );
        }

        var analyzedPlan = Guard.Run(
            desired,
            () => AddDetails(desired, live, plan),
            cause => plan.WithWarning($"the plan lacks its diffs or the effects of faults, because the analysis failed with {cause}")
        );
        return DescribeUnresponsive(live) is { } note ? analyzedPlan.WithWarning(note) : analyzedPlan;
    }

    /// <summary>
    /// Returns the desired state that the cluster's reconcile loop would use if this manifest were in Git. If a selected resource, such as
    /// a monitor, cannot be read, the result contains the last known good version of that resource.
    /// </summary>
    private Task<TDesired> BuildProposalAsync(ClusterManifest manifest, ManifestRevision source, CancellationToken cancellationToken) =>
        // Results are cached on the manifest. With a copy, an open pull request does not keep its rendered files in memory.
        CompleteDesiredAsync(BuildDesired(manifest with { }, source, FindControl(manifest.Key)?.Desired), cancellationToken);

    private TLive? FindLastObservation(ClusterKey cluster) => FindControl(cluster)?.Observed;
}
