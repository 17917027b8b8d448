using GitOpsOperator.Reconcile.Admission;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Planning;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// Keeps one cluster's refusals current for its reconcile loop. Dry runs find them again, so a restarted operator needs no stored list.
/// </summary>
internal sealed class RefusalTracker<TDesired, TLive, TStep>(ClusterDomain<TDesired, TLive, TStep> domain)
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    /// <summary>A change can wait for days, and each dry run calls the admission webhooks.</summary>
    private readonly BackgroundResults<CheckResult> _results = new(domain.Services.Time, lifetime: TimeSpan.FromSeconds(10));

    private ImmutableArray<Refusal> _refusals = [];
    private PassTarget<TDesired>? _lastTarget;
    private int _generation;

    /// <inheritdoc cref="CheckResult.PendingReason"/>
    public string? PendingReason { get; private set; }

    public void RequestRetry() => Interlocked.Increment(ref _generation);

    /// <summary>Checks the change only while it may be refused, so that other passes send no request.</summary>
    /// <param name="isRequired">True to check the change even without a new manifest or a known refusal.</param>
    public async Task<TLive> AddRefusalsAsync(
        PassTarget<TDesired> target,
        TLive observed,
        bool isRequired,
        CancellationToken cancellationToken
    )
    {
        var desired = target.Desired;
        var proposedPod = domain.CreatePlanner(desired, observed).FindProposedPod(observed);
        if (proposedPod is null && _refusals.IsEmpty && !isRequired)
        {
            return observed;
        }

        if (_lastTarget != target.DeclaredTarget)
        {
            _lastTarget = target.DeclaredTarget;
            RequestRetry();
        }

        CheckResult CreatePending(string reason, bool isRunning) =>
            new(_refusals, proposedPod is null ? null : PodCheck.CreatePending(reason) with { IsRunning = isRunning })
            {
                PendingReason = reason,
            };

        var podKey = proposedPod is null ? null : new ObjectWrite.Apply(proposedPod.Next.Set).ComputeKey();
        var result = await _results.GetAsync(
            $"{_generation} {podKey} {observed.PodCheck}",
            () => CheckAsync(desired, observed, reason => CreatePending(reason, isRunning: false)),
            domain.Services.Timing.CheckWait,
            pendingValue: CreatePending("the API server or an admission webhook has not responded yet", isRunning: true),
            cancellationToken
        );
        (_refusals, PendingReason) = (result.Refusals, result.PendingReason);
        return result.ApplyTo(observed);
    }

    private async Task<CheckResult> CheckAsync(TDesired desired, TLive observed, Func<string, CheckResult> createPending)
    {
        try
        {
            var check = new ChangeCheck<TDesired, TLive, TStep>(
                domain,
                desired,
                observed,
                domain.Services.ReadSurroundings(desired.Cluster)
            );
            return await check.RunAsync() with { Rehearsal = null };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // A bug in a prediction must not stop repairs.
            return createPending($"the check failed with {domain.Guard.LogAndDescribeFailure(desired, error)}");
        }
    }
}
