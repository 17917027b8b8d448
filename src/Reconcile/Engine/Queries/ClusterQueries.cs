using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Reconcile.Engine.Queries;

/// <summary>Observes clusters for commands and pull requests, outside the reconcile loops. No query changes a cluster.</summary>
internal sealed class ClusterQueries<TDesired, TLive, TStep>(ClusterDomain<TDesired, TLive, TStep> domain)
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    public async Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision revision, CancellationToken cancellationToken)
    {
        ObjectMetadata.Current = ObjectMetadata.FromManifest(manifest.Key, manifest.Annotations);
        try
        {
            var (desired, live) = await ObserveProposalAsync(manifest, revision, cancellationToken);
            domain.Services.Connections?.ThrowIfMembersUnreachable();
            var draft = await domain.Forecaster.DraftAsync(desired, live, revision, cancellationToken);
            return draft with { Drifts = revision.ChecksOnlyRestrictions ? [] : ListDrifts(desired, live) };
        }
        catch (MissingSpecException exception)
        {
            return new(PlanGuard.CreateUnknownPlan(manifest.Key, revision.Commit, exception.Blocker), Findings: []);
        }
    }

    public async Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        ClusterManifest manifest,
        ManifestRevision revision,
        CancellationToken cancellationToken
    )
    {
        var (desired, live) = await ObserveProposalAsync(manifest, revision, cancellationToken);
        domain.Services.Connections?.ThrowIfMembersUnreachable();
        try
        {
            var plans = await domain.PlanAfterLossAsync(loss, desired, live, cancellationToken);
            return [.. plans.Select(plan => new PlanDraft(plan, [PlanFindings.FromNote(revision.Note)]).Conclude())];
        }
        catch (Exception error) when (error is not OperationCanceledException && !ExpectedErrors.Includes(error))
        {
            var cause = domain.Guard.LogAndDescribeFailure(desired, error);
            return [PlanGuard.CreateUnknownPlan(desired, cause)];
        }
    }

    /// <exception cref="Commands.CommandException">
    /// The command cannot connect to some members. The explanation would wrongly report them as unresponsive.
    /// </exception>
    public async Task<string> ExplainAsync(ClusterManifest manifest, ManifestRevision revision, CancellationToken cancellationToken)
    {
        ObjectMetadata.Current = ObjectMetadata.FromManifest(manifest.Key, manifest.Annotations);
        var desired = await BuildProposalAsync(manifest, revision, cancellationToken);
        var live = await domain.ObserveAsync(desired, cancellationToken);
        domain.Services.Connections?.ThrowIfMembersUnreachable();
        var (_, checkedLive) = await domain.Forecaster.SimulateWithChecksAsync(
            desired,
            domain.AssumeStable(live),
            revision,
            cancellationToken
        );
        return domain.Explain(desired, checkedLive, omitsWarning: _ => false);
    }

    public async Task<(TDesired Desired, TLive Live)> ObserveProposalAsync(
        ClusterManifest manifest,
        ManifestRevision revision,
        CancellationToken cancellationToken
    )
    {
        var desired = await BuildProposalAsync(manifest, revision, cancellationToken);
        var lastObservation = domain.FindLoop(manifest.Key)?.LastObservation;
        return (desired, await domain.ObserveForPlanAsync(desired, lastObservation, cancellationToken));
    }

    /// <summary>
    /// Returns the desired state that the cluster's reconcile loop would use if this manifest were in Git. If a selected resource, such as
    /// a monitor, cannot be read, the result contains the last known good version of that resource.
    /// </summary>
    private Task<TDesired> BuildProposalAsync(ClusterManifest manifest, ManifestRevision revision, CancellationToken cancellationToken)
    {
        // Results are cached on the manifest. With a copy, an open pull request does not keep its rendered files in memory.
        var desired = domain.BuildDesired(manifest with { }, revision, domain.FindLoop(manifest.Key)?.Desired);
        return domain.CompleteDesiredAsync(desired, cancellationToken);
    }

    private ImmutableArray<DriftEntry> ListDrifts(TDesired desired, TLive live)
    {
        var ledger = new DriftLedger(new(), domain.Services.Time);
        ledger.RecordObservation(live.Drifts);
        return domain.ExplainDrift(desired, ledger.Entries);
    }
}
