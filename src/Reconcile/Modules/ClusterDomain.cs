using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// The contract between the engine and a domain, such as a database or a monitoring system. A domain says how its clusters are observed,
/// what they need next and how a step is executed; the engine provides loops, plans, reviews, statuses, drift reports and metrics.
/// </summary>
/// <remarks>
/// <para>
/// Each cluster has a loop of its own. A pass of it calls <see cref="ObserveAsync"/>, <see cref="Decide"/>, <see cref="ExecuteAsync"/> if
/// the decision is a step, and <see cref="Report"/>. Every pass decides on a new observation, never on what the one before has sent. So a
/// step may be interrupted at any point, and a step that was done already is no error.
/// </para>
/// <list type="table">
/// <listheader><term>Outcome of a pass</term><description>What happens next</description></listheader>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and the step is <see cref="StepOutcome.Done"/></term>
/// <description>The cluster is observed again at once.</description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and the step is <see cref="StepOutcome.NotYet"/></term>
/// <description>As after <see cref="Decision{TStep}.Progress"/>; the status says why the step is not done.</description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Act"/>, and <see cref="IAdmission"/> postpones the step</term>
/// <description>
/// If <see cref="DecideMeanwhile"/> has another step, that is executed instead. Otherwise the cluster waits or is blocked, as below, and a
/// change of admission starts the next pass, too. That pass decides anew.
/// </description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Progress"/></term>
/// <description>
/// Something is expected to happen by itself. The cluster is observed again when Kubernetes reports a change, when <see cref="DueIn"/> has
/// passed, or after a pause that grows from 0.5 s to 4 s.
/// </description>
/// </item>
/// <item>
/// <term><see cref="Decision{TStep}.Blocked"/>, <see cref="Decision{TStep}.Refused"/>, <see cref="Decision{TStep}.Converged"/></term>
/// <description>
/// There is nothing to do now. The cluster is observed again when Kubernetes reports a change or a document arrives, and every 15 s.
/// </description>
/// </item>
/// <item>
/// <term>An exception</term>
/// <description>
/// The pass has failed, and the status says so with the exception's message. It is repeated after a pause that grows from 1 s to 1 min;
/// only a new document or a request ends the pause early. If the API server refuses a write for a lasting reason, such as a missing right,
/// the cluster is blocked instead.
/// </description>
/// </item>
/// </list>
/// <para>
/// Example: a document asks for three nodes, and the cluster has two. The first pass observes two nodes, decides on the step "add node 2"
/// and executes it. The second pass follows at once, observes that node 2 is starting, and decides to wait for it. Kubernetes reports that
/// the pod is ready; the third pass observes three nodes, and the cluster has converged. If the operator is restarted in between, the new
/// process observes the same nodes and makes the same decisions.
/// </para>
/// </remarks>
/// <typeparam name="TDesired">The desired state of a cluster, made from its document.</typeparam>
/// <typeparam name="TLive">The live state of a cluster, as observed.</typeparam>
/// <typeparam name="TStep">The steps that the domain can execute.</typeparam>
public abstract class ClusterDomain<TDesired, TLive, TStep>(DomainServices services, KubernetesView view) : IClusterDomain, IAsyncDisposable
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ClusterKey, ClusterLoop<TDesired, TLive, TStep>> _controls = [];

    /// <inheritdoc/>
    public abstract string Domain { get; }

    /// <inheritdoc/>
    public virtual ViewAge? Stale => View.Stale;

    /// <inheritdoc/>
    public virtual ImmutableArray<Func<CancellationToken, Task>> BackgroundTasks => [];

    /// <summary>The watches of what the domain's clusters consist of.</summary>
    protected internal KubernetesView View { get; } = view;

    protected internal DomainServices Services { get; } = services;

    /// <param name="before">What was desired before, in this life of the operator; null where nothing was.</param>
    protected internal abstract TDesired DesiredOf(ClusterDocument document, DocumentSource source, TDesired? before);

    /// <summary>
    /// What was last accepted, as it stands beside the live cluster, for one whose document cannot be used since the operator was started.
    /// Whatever git had stopped stays so. Null where the domain keeps no such thing there.
    /// </summary>
    /// <param name="source">What is known beside the document.</param>
    protected internal virtual TDesired? Accepted(ClusterKey cluster, DocumentSource source) => null;

    /// <summary>
    /// Returns why the repository's policy forbids a step towards what <see cref="Accepted"/> has returned. Null if the step may run.
    /// </summary>
    protected internal virtual Finding? FindViolation(DocumentPolicy policy, TDesired recalled, TLive live, TStep step) => null;

    /// <summary>Returns all that the policy refuses of a recalled document. Null if the domain recalls none.</summary>
    protected internal virtual PolicyViolations? JudgeRecalled(DocumentPolicy policy, TDesired recalled, TLive live) => null;

    /// <summary>Returns the live state with what the policy refuses of a recalled document, so that no step is planned for it.</summary>
    protected internal virtual TLive MarkRefused(DocumentPolicy policy, TDesired recalled, TLive live) => live;

    /// <summary>Looks at the cluster; changes nothing. The times of what differs are not known yet.</summary>
    protected internal abstract Task<TLive> ObserveAsync(TDesired desired, CancellationToken cancellationToken);

    /// <summary>As <see cref="ObserveAsync"/>, for a plan.</summary>
    /// <param name="seen">What the cluster's own loop saw last, at most one resync ago; null where it has not looked.</param>
    protected virtual Task<TLive> ObserveForPlanAsync(TDesired desired, TLive? seen, CancellationToken cancellationToken) =>
        ObserveAsync(desired, cancellationToken);

    protected internal abstract ImmutableArray<DriftFact> DriftsOf(TLive live);

    protected internal abstract TLive WithDrifts(TLive live, ImmutableArray<DriftFact> drifts);

    /// <summary>The decision, with the id of the rule that made it. Pure.</summary>
    protected internal abstract (Decision<TStep> Decision, string Rule) Decide(TDesired desired, TLive live);

    /// <summary>
    /// Decides what comes after a disruptive step that has to wait, such as for a maintenance window: another step that may run and does
    /// not depend on it, or what is in the way. Null if there is nothing.
    /// </summary>
    /// <param name="mayRun">Asks admission whether a step may run now.</param>
    protected internal virtual (Decision<TStep> Decision, string Rule)? DecideMeanwhile(
        TDesired desired,
        TLive live,
        Func<TStep, bool> mayRun
    ) => null;

    /// <summary>Carries out one step on what was seen. It may be stopped anywhere and asked for again.</summary>
    /// <param name="observedAt">Monotonic time (<see cref="TimeProvider.GetTimestamp"/>) just before the cluster was observed.</param>
    protected internal abstract Task<StepOutcome> ExecuteAsync(
        TDesired desired,
        TLive live,
        long observedAt,
        TStep step,
        CancellationToken cancellationToken
    );

    /// <summary>The cluster is worse off than it should be: others' turn comes after it.</summary>
    protected internal abstract bool IsUrgent(TLive live);

    /// <summary>Whether a step helps a cluster that is worse off. What has nothing to do with that waits for its time.</summary>
    protected internal virtual bool IsUrgent(TLive live, TStep step) => IsUrgent(live);

    /// <summary>
    /// Whether the step continues a change that is half way, as the cluster itself tells. Such a change is finished outside of maintenance
    /// windows, too, whatever became of the operator that began it.
    /// </summary>
    protected internal virtual bool HasBegun(TLive live, TStep step) => false;

    /// <summary>How soon time alone will make another observation of this one; null where it will not.</summary>
    protected internal virtual TimeSpan? DueIn(TLive live) => null;

    /// <param name="note">Why the step that was decided is not done yet; null where it is.</param>
    protected internal abstract ClusterReport Report(TDesired desired, TLive live, Decision<TStep> decision, string? note);

    /// <summary>Entries of drift, with what becomes of them in the mode that the cluster is in.</summary>
    protected internal abstract ImmutableArray<DriftEntry> ExplainDrift(TDesired desired, ImmutableArray<DriftEntry> entries);

    protected abstract PlanForecast Plan(TDesired desired, TLive live);

    /// <summary>Names of members that run and do not answer.</summary>
    protected virtual IEnumerable<string> Silent(TLive live) => [];

    /// <summary>What a pass was decided on, as it is recorded. It must hold no secret.</summary>
    protected internal abstract object Facts(TDesired desired, TLive live, Decision<TStep> decision);

    /// <summary>Keeps what is needed to notice changes of the cluster, until it is disposed of; null where nothing is.</summary>
    protected internal virtual IDisposable? WatchReferences(TDesired desired) => null;

    /// <inheritdoc/>
    public virtual Task WaitSyncedAsync(CancellationToken cancellationToken) => View.WaitSyncedAsync(cancellationToken);

    /// <summary>How long its steps take.</summary>
    internal StepTimes Times { get; } = new(services.Time);

    /// <exception cref="UnreadableObjectException">An object of the cluster has content that cannot be read.</exception>
    internal void EnsureReadable(ClusterKey cluster) => View.EnsureReadable(cluster.Namespace, cluster.Name, Application);

    private ClusterOrigins Origins => field ??= new(Services, View, Domain, Application);

    /// <summary>The label <c>app.kubernetes.io/name</c> of the domain's objects.</summary>
    protected virtual string Application => Domain;

    /// <inheritdoc/>
    public virtual IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => Origins.Running;

    /// <inheritdoc/>
    public virtual IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => Origins.All;

    /// <inheritdoc/>
    public virtual Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken) =>
        Origins.WriteAsync(cluster, origin, cancellationToken);

    /// <inheritdoc/>
    public virtual Task<ImmutableArray<CertificateReport>> RenewAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        Task.FromResult(ImmutableArray<CertificateReport>.Empty);

    /// <inheritdoc/>
    public abstract bool IsChange(ClusterDocument document);

    /// <inheritdoc/>
    public IClusterControl Control(ClusterKey cluster, Action changed)
    {
        var control = new ClusterLoop<TDesired, TLive, TStep>(this, cluster, changed);
        lock (_gate)
        {
            _controls[cluster] = control;
        }

        return control;
    }

    /// <inheritdoc/>
    public async Task<PlanView> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken)
    {
        var desired = DesiredAfterCurrent(document, source);
        var live = await ObserveForPlanAsync(desired, Seen(document.Key), cancellationToken);
        Services.Connections?.EnsureReached();
        return PlanView.Create(PlanWithNote(desired, live), source);
    }

    /// <inheritdoc/>
    public async Task<ImmutableArray<PlanView>> PlanAfterAsync(
        Loss loss,
        ClusterDocument document,
        DocumentSource source,
        CancellationToken cancellationToken
    )
    {
        var desired = DesiredAfterCurrent(document, source);
        var live = await ObserveForPlanAsync(desired, Seen(document.Key), cancellationToken);
        Services.Connections?.EnsureReached();
        return [.. (await PlanAfterAsync(loss, desired, live, cancellationToken)).Select(plan => PlanView.Create(plan, source))];
    }

    /// <summary>A plan for each part that could be lost; none where the domain cannot tell.</summary>
    protected virtual Task<ImmutableArray<PlanForecast>> PlanAfterAsync(
        Loss loss,
        TDesired desired,
        TLive live,
        CancellationToken cancellationToken
    ) => Task.FromResult(ImmutableArray<PlanForecast>.Empty);

    /// <inheritdoc/>
    public async Task<ImmutableArray<DriftEntry>> DriftsAsync(
        ClusterDocument document,
        DocumentSource source,
        CancellationToken cancellationToken
    )
    {
        var desired = DesiredAfterCurrent(document, source);
        var ledger = new DriftLedger(new(), Services.Time);
        ledger.Take(DriftsOf(await ObserveForPeopleAsync(desired, cancellationToken)));
        return ExplainDrift(desired, ledger.Entries);
    }

    /// <inheritdoc/>
    public async Task<string> ExplainAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken)
    {
        var desired = DesiredAfterCurrent(document, source);
        return Explain(desired, Steady(await ObserveForPeopleAsync(desired, cancellationToken)));
    }

    /// <inheritdoc/>
    public string? Explain(ClusterKey cluster) => FindControl(cluster)?.Explain();

    /// <inheritdoc/>
    public PlanView? Plan(ClusterKey cluster) => FindControl(cluster)?.Plan();

    /// <summary>Why the cluster is where it is, of what was seen; its plan, where the domain has no more to say.</summary>
    protected internal virtual string Explain(TDesired desired, TLive live) => PlanText.Write(PlanWithNote(desired, live));

    /// <summary>As one look has it, which cannot tell how long all has been steady: that it has is assumed.</summary>
    protected virtual TLive Steady(TLive live) => live;

    /// <summary>As <see cref="ObserveAsync"/>, for a command: a member that cannot be reached from where that runs is not silent.</summary>
    /// <exception cref="Commands.CommandException">Some cannot be reached.</exception>
    protected async Task<TLive> ObserveForPeopleAsync(TDesired desired, CancellationToken cancellationToken)
    {
        var live = await ObserveAsync(desired, cancellationToken);
        Services.Connections?.EnsureReached();
        return live;
    }

    /// <summary>That members do not answer though they were reached from outside; null where it need not be said.</summary>
    protected string? NoteOnSilent(TLive live) => Services.Connections?.NoteOnSilent([.. Silent(live)]);

    /// <summary>The plan, with <see cref="NoteOnSilent"/>.</summary>
    protected internal PlanForecast PlanWithNote(TDesired desired, TLive live)
    {
        var plan = Times.Estimate(Plan(desired, live));
        return NoteOnSilent(live) is { } note ? plan with { Warnings = plan.Warnings.Add(note) } : plan;
    }

    /// <summary>Closes what the domain has opened. Called once, after the last loop has ended.</summary>
    public virtual ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>A control's loop has ended: nothing of it is kept, unless another has taken its place.</summary>
    internal void End(ClusterKey cluster, ClusterLoop<TDesired, TLive, TStep> control)
    {
        lock (_gate)
        {
            if (!_controls.TryGetValue(cluster, out var current) || current != control)
            {
                return;
            }

            _controls.Remove(cluster);
        }

        Reset(cluster);
    }

    /// <summary>The cluster's loop has ended: what was kept of it for the next look is dropped.</summary>
    protected virtual void Reset(ClusterKey cluster) { }

    /// <summary>
    /// Returns what the cluster's loop would follow if git contained this document. It keeps parts that cannot be read as they last were,
    /// and so does a plan.
    /// </summary>
    private TDesired DesiredAfterCurrent(ClusterDocument document, DocumentSource source) =>
        DesiredOf(document, source, FindControl(document.Key)?.Desired);

    private TLive? Seen(ClusterKey cluster) => FindControl(cluster)?.Observed;

    private ClusterLoop<TDesired, TLive, TStep>? FindControl(ClusterKey cluster)
    {
        lock (_gate)
        {
            return _controls.GetValueOrDefault(cluster);
        }
    }
}
