using System.Collections.Concurrent;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Engine.Queries;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.History;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// The contract between the engine and a domain, such as a database or a monitoring system. A domain defines how to observe its clusters,
/// choose the next step and execute that step. The engine provides reconcile loops, plans, reviews, statuses, drift reports and metrics.
/// </summary>
/// <remarks>
/// <para>
/// Each cluster has its own reconcile loop. A pass calls <see cref="ObserveAsync"/>, <c>Planner.Next</c>, <see cref="ExecuteAsync"/> if
/// the decision is a step, and <see cref="Report"/>. Every decision is based on a new observation, never on the requests that the previous
/// pass sent. A step must therefore tolerate being interrupted at any point and being repeated after it has completed.
/// </para>
/// <list type="table">
/// <listheader><term>Outcome of a pass</term><description>Next action</description></listheader>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and the step is <see cref="StepOutcome.Done"/></term>
/// <description>The next pass starts immediately.</description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and the step is <see cref="StepOutcome.NotYet"/></term>
/// <description>
/// The loop waits as it does for <see cref="Decision{TStep}.Progress"/>. The status reports why the step is incomplete.
/// </description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and <see cref="IChangeControl"/> postpones the step</term>
/// <description>
/// If <c>Planner.DecideInstead</c> returns another step, the loop executes that step instead. Otherwise, the cluster waits or is
/// blocked as described below. A signal from the change control also triggers the next pass, which makes a new decision.
/// </description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Progress"/></term>
/// <description>
/// The loop waits for an expected event. The next pass starts when Kubernetes reports a change, when <see cref="GetNextTimeout"/> has
/// elapsed, or after a delay that grows from 0.5 s to 4 s.
/// </description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Blocked"/>, <see cref="Decision{TStep}.Refused"/>, <see cref="Decision{TStep}.Converged"/></term>
/// <description>
/// The loop is idle. The next pass starts when Kubernetes reports a change, when a new manifest arrives, or after 15 s.
/// </description>
/// </item>
/// <item>
/// <term>An exception</term>
/// <description>
/// The pass fails, and the status shows the exception's message. The loop retries after a delay that grows from 1 s to 1 min. Only a new
/// manifest or an explicit request shortens the delay. If the API server rejects a write for a persistent reason, such as a missing
/// permission, the pass decides again with that refusal. The cluster is blocked once no other step remains.
/// </description>
/// </item>
/// </list>
/// <para>
/// Example: a manifest specifies three nodes, and the cluster has two. The first pass observes two nodes, decides on the step "add node 2"
/// and executes it. The second pass starts immediately, observes that node 2 is starting, and decides to wait for it. When Kubernetes
/// reports that the pod is ready, the third pass observes three nodes, and the cluster has converged. If the operator restarts in between,
/// the new process observes the same nodes and makes the same decisions.
/// </para>
/// </remarks>
/// <typeparam name="TDesired">The desired state of a cluster, built from its manifest.</typeparam>
/// <typeparam name="TLive">The observed state of a cluster.</typeparam>
/// <typeparam name="TStep">The steps that the domain can execute.</typeparam>
public abstract class ClusterDomain<TDesired, TLive, TStep>(DomainServices services, KubernetesView view) : IClusterDomain, IAsyncDisposable
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    private readonly ConcurrentDictionary<ClusterKey, ClusterLoop<TDesired, TLive, TStep>> _loopsByCluster = new();

    public abstract string Domain { get; }

    public virtual ViewAge? StaleView => View.AgeIfStale;

    public virtual ImmutableArray<Func<CancellationToken, Task>> BackgroundTasks => [];

    /// <summary>The cached Kubernetes objects of all clusters of this workload type.</summary>
    protected internal KubernetesView View { get; } = view;

    protected DriftDetector DriftDetector { get; } = new(services.Kubernetes, view, services.Time, services.StartedAt);

    protected internal DomainServices Services { get; } = services;

    /// <param name="previousDesired">
    /// The cluster's previous desired state, or null if this operator process has not built a desired state for the cluster yet.
    /// </param>
    protected internal abstract TDesired BuildDesired(
        ClusterManifest manifest,
        ManifestRevision manifestRevision,
        TDesired? previousDesired
    );

    /// <summary>Adds the spec to a desired state whose manifest takes it from Kubernetes. Runs before each observation.</summary>
    /// <exception cref="MissingSpecException">No usable spec is known.</exception>
    protected internal virtual Task<TDesired> CompleteDesiredAsync(TDesired desired, CancellationToken cancellationToken) =>
        Task.FromResult(desired);

    /// <summary>Copies the result of a pass to objects for other tools. Failures must be logged instead of thrown.</summary>
    /// <param name="live">The observation, or null if the pass failed.</param>
    protected internal virtual Task ExportStatusAsync(
        TDesired desired,
        TLive? live,
        ClusterReport report,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Makes the next pass read referenced Secrets and ConfigMaps again.</summary>
    protected internal virtual void ExpireReferences() { }

    /// <summary>
    /// Rebuilds the desired state from the last accepted manifest, which is stored in Kubernetes. The reconcile loop calls this method if
    /// the operator has not found a usable manifest in Git after starting. A cluster that was suspended in Git remains suspended. Returns
    /// null if no manifest is stored.
    /// </summary>
    /// <param name="manifestRevision">The information about the cluster that is available without the manifest.</param>
    protected internal virtual TDesired? LoadAcceptedDesired(ClusterKey cluster, ManifestRevision manifestRevision) => null;

    /// <summary>
    /// Derives the domain's own facts from <see cref="LiveState.Policy"/> and <see cref="LiveState.Refusals"/>, including the
    /// <see cref="LiveState.Violations"/>. This method must be pure.
    /// </summary>
    protected internal virtual TLive WithRestrictions(TDesired desired, TLive live) => live;

    /// <summary>
    /// Observes the cluster without changing it. Drift entries in the result have no timestamps, because the reconcile loop adds them
    /// later.
    /// </summary>
    protected internal abstract Task<TLive> ObserveAsync(TDesired desired, CancellationToken cancellationToken);

    /// <summary>Observes the cluster in order to compute a plan. The default implementation calls <see cref="ObserveAsync"/>.</summary>
    /// <param name="lastObserved">
    /// The last observation that the cluster's reconcile loop made, which is at most one resync interval old. Null if the loop has no
    /// observation.
    /// </param>
    protected internal virtual Task<TLive> ObserveForPlanAsync(
        TDesired desired,
        TLive? lastObserved,
        CancellationToken cancellationToken
    ) => ObserveAsync(desired, cancellationToken);

    /// <summary>Returns the planner for one observation, and for the states that a plan simulates from it.</summary>
    protected internal abstract Planner<TLive, TStep> CreatePlanner(TDesired desired, TLive observed);

    /// <summary>Executes one step based on an observation. The step may be interrupted at any point and executed again.</summary>
    /// <param name="observedAt">The monotonic time (<see cref="TimeProvider.GetTimestamp"/>) just before the cluster was observed.</param>
    protected internal abstract Task<StepOutcome> ExecuteAsync(
        TDesired desired,
        TLive live,
        long observedAt,
        TStep step,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Returns how long it takes until the cluster's next timer expires, such as the wait for the cluster to stabilize. Returns null if no
    /// timer is running.
    /// </summary>
    protected internal virtual TimeSpan? GetNextTimeout(TLive live) => null;

    /// <summary>Returns true if a blocked cluster must be observed as often as a cluster that waits for an expected event.</summary>
    protected internal virtual bool NeedsPolling(TLive live) => false;

    /// <param name="note">The reason why the chosen step is incomplete, or null if there is no incomplete step.</param>
    protected internal abstract ClusterReport Report(TDesired desired, TLive live, Decision<TStep> decision, string? note);

    /// <summary>
    /// Annotates each drift entry with the operator's response to that drift. The response depends on the cluster's drift mode.
    /// </summary>
    protected internal abstract ImmutableArray<DriftEntry> ExplainDrift(TDesired desired, ImmutableArray<DriftEntry> entries);

    /// <summary>
    /// Simulates the steps that remain. The engine calls this method in every reconcile pass of a change. If the method throws, the plan is
    /// unknown and the pass continues.
    /// </summary>
    protected internal abstract PlanForecast Plan(TDesired desired, TLive live);

    /// <summary>
    /// Simulates a return to the manifest that the observed cluster has accepted. Returns null if there is no such manifest, as for a new
    /// cluster.
    /// </summary>
    /// <param name="end">The simulated state after the change, at which the revert starts.</param>
    protected internal abstract Task<PlanForecast?> PlanRevertAsync(
        TDesired desired,
        TLive observed,
        TLive end,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Adds the expensive parts of a plan that a user requested, such as <see cref="PlanForecast.Faults"/> and text diffs. If this method
    /// throws, the plan is kept.
    /// </summary>
    protected internal virtual PlanForecast AddDetails(TDesired desired, TLive live, PlanForecast plan) => plan;

    /// <summary>
    /// Returns one recovery plan for each member, node or zone that the cluster could lose. The result is empty if this workload type does
    /// not support recovery plans.
    /// </summary>
    protected internal virtual Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        TDesired desired,
        TLive live,
        CancellationToken cancellationToken
    ) => Task.FromResult(ImmutableArray<PlanForecast>.Empty);

    /// <summary>Lists the objects that the cluster should have now. The list is empty if the cluster cannot be compared.</summary>
    protected internal virtual ExpectedObjects ListExpectedObjects(TDesired desired, TLive live) => new(desired.Cluster, []);

    /// <summary>Explains the cluster's observed state. The default implementation returns the plan as text.</summary>
    protected internal virtual string Explain(TDesired desired, TLive live, Predicate<string> omitsWarning)
    {
        var plan = Forecaster.DraftRemainingSteps(desired, live).Conclude();
        return PlanText.Render(plan with { Warnings = plan.Warnings.RemoveAll(omitsWarning) });
    }

    /// <summary>
    /// Marks the live state as stable. A CLI command observes the cluster only once, so it cannot measure how long the cluster has been
    /// unchanged. The command therefore assumes that the cluster is stable.
    /// </summary>
    protected internal virtual TLive AssumeStable(TLive live) => live;

    /// <summary>Returns the names of members that are running but unresponsive.</summary>
    protected virtual IEnumerable<string> ListUnresponsiveMembers(TLive live) => [];

    /// <summary>
    /// Returns the inputs of a decision, so that they can be saved in the file that records reconcile passes. The result must not contain
    /// secrets.
    /// </summary>
    protected internal abstract object GetDecisionFacts(TDesired desired, TLive live, Decision<TStep> decision);

    /// <summary>
    /// Starts watching the additional objects that the desired state references. Dispose of the result to stop watching. Returns null if no
    /// watch is needed.
    /// </summary>
    protected internal virtual IDisposable? WatchReferences(TDesired desired) => null;

    public virtual Task WaitSyncedAsync(CancellationToken cancellationToken) => View.WaitSyncedAsync(cancellationToken);

    internal PassPacer Pacer { get; } = new();

    internal StepTimes StepTimes { get; } = new(services.Time);

    internal PlanGuard Guard { get; } = new(services.Loggers.CreateLogger<PlanGuard>());

    internal ClusterForecaster<TDesired, TLive, TStep> Forecaster => field ??= new(this);

    private ClusterQueries<TDesired, TLive, TStep> Queries => field ??= new(this);

    /// <exception cref="UnreadableObjectException">One of the cluster's objects cannot be deserialized.</exception>
    internal void EnsureReadable(ClusterKey cluster) => View.EnsureReadable(cluster.Namespace, cluster.Name, Application);

    internal IEnumerable<V1Pod> ListPods(ClusterKey cluster) => View.ListPods(cluster.Namespace, cluster.Name, Application);

    protected internal ConnectionSecrets ConnectionSecrets => field ??= new(Services, View, Application);

    private ClusterOrigins Origins => field ??= new(Services, View, Domain, Application);

    /// <summary>The value of the <c>app.kubernetes.io/name</c> label on the objects of this workload type.</summary>
    protected internal virtual string Application => Domain;

    /// <summary>Returns true for <see cref="Application"/>, and for the label's value on other objects, such as those of backups.</summary>
    protected virtual bool IsOwnApplication(string? label) => label == Application;

    internal GeneratedObjects FindObjects(ClusterKey cluster) => new(View, Services.Owner, cluster, IsOwnApplication);

    public virtual IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => Origins.RunningClusterOrigins;

    public virtual IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => Origins.AllClusterOrigins;

    public virtual Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken) =>
        Origins.WriteOriginWithRetryAsync(cluster, origin, cancellationToken);

    public virtual Task<ImmutableArray<CertificateReport>> RenewCertificatesAsync(
        ClusterKey cluster,
        CancellationToken cancellationToken
    ) => Task.FromResult(ImmutableArray<CertificateReport>.Empty);

    public abstract bool DiffersFromAcceptedSpec(ClusterManifest manifest);

    public IClusterControl CreateControl(ClusterKey cluster, Action onChanged)
    {
        var loop = new ClusterLoop<TDesired, TLive, TStep>(this, cluster, onChanged);
        _loopsByCluster[cluster] = loop;
        return loop;
    }

    public Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken) =>
        Queries.PlanAsync(manifest, manifestRevision, cancellationToken);

    public Task<ImmutableArray<PlanForecast>> PlanAfterLossAsync(
        Loss loss,
        ClusterManifest manifest,
        ManifestRevision manifestRevision,
        CancellationToken cancellationToken
    ) => Queries.PlanAfterLossAsync(loss, manifest, manifestRevision, cancellationToken);

    public Task<string> ExplainAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken) =>
        Queries.ExplainAsync(manifest, manifestRevision, cancellationToken);

    public string? Explain(ClusterKey cluster, Predicate<string> omitsWarning) => FindLoop(cluster)?.Explain(omitsWarning);

    public PlanForecast? Plan(ClusterKey cluster) => FindLoop(cluster)?.PlanRemainingSteps();

    public Task RefreshReportAsync(ClusterKey cluster) => FindLoop(cluster)?.RefreshReportAsync() ?? Task.CompletedTask;

    /// <summary>Observes the cluster for a manifest that may not be merged yet, without computing a plan.</summary>
    protected Task<(TDesired Desired, TLive Live)> ObserveProposalAsync(
        ClusterManifest manifest,
        ManifestOverlay? objects,
        CancellationToken cancellationToken
    ) =>
        Queries.ObserveProposalAsync(
            manifest,
            new(Repository: "", Commit: "") { IsProposal = true, ProposedObjects = objects as ProposedObjects ?? ProposedObjects.None },
            cancellationToken
        );

    protected internal string? DescribeUnresponsiveMembers(TLive live) =>
        Services.Connections?.DescribeUnresponsiveMembers([.. ListUnresponsiveMembers(live)]);

    /// <summary>Releases this instance's resources. Called once, after the last reconcile loop has ended.</summary>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Discards the state of a reconcile loop that has ended. Has no effect if a new loop has already started for the same cluster.
    /// </summary>
    internal void RemoveLoop(ClusterKey cluster, ClusterLoop<TDesired, TLive, TStep> loop)
    {
        if (_loopsByCluster.TryRemove(KeyValuePair.Create(cluster, loop)))
        {
            ConnectionSecrets.Forget(cluster);
            ResetCluster(cluster);
        }
    }

    /// <summary>
    /// Discards the in-memory data that the operator keeps about a cluster between observations. Called when the cluster's reconcile loop
    /// ends.
    /// </summary>
    protected virtual void ResetCluster(ClusterKey cluster) { }

    internal ClusterLoop<TDesired, TLive, TStep>? FindLoop(ClusterKey cluster) => _loopsByCluster.GetValueOrDefault(cluster);
}
