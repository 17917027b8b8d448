using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Tests;

/// <summary>
/// A fake domain with one cluster, whose state is a number. Each test supplies the functions that observe, plan and change the cluster.
/// </summary>
internal sealed class NumberDomain(DomainServices services)
    : ClusterDomain<NumberDesired, NumberLive, NumberStep>(Cluster.Domain, services, new KubernetesView(services.Cache)),
        ITimedObserver<NumberDesired, NumberLive>,
        IPlanAnalyzer<NumberDesired, NumberLive>
{
    public static readonly ClusterKey Cluster = new("test", "default", "world");

    /// <summary>An unreadable manifest, which leaves the previous manifest active.</summary>
    public const string Unreadable = "?";

    private volatile Decision<NumberStep>? _decided;

    public required Func<string, CancellationToken, Task<int>> Observe { get; init; }

    public required Func<string, int, Decision<NumberStep>> Next { get; init; }

    public required Func<string, CancellationToken, Task<StepOutcome>> Execute { get; init; }

    /// <summary>Returns the decision to use while the next step is held.</summary>
    public Func<int, Decision<NumberStep>?> Meanwhile { get; init; } = _ => null;

    public Func<int, TimeSpan?> Due { get; init; } = _ => null;

    /// <summary>The last accepted manifest as recorded in Kubernetes, or null if no record exists.</summary>
    public string? Recorded { get; init; }

    /// <summary>Applies the repository's policy to the observed number while the manifest comes from <c>Recorded</c>.</summary>
    public Func<int, int> Mark { get; init; } = number => number;

    /// <summary>Parses a manifest.</summary>
    public Func<string, string> Read { get; init; } = desired => desired;

    /// <summary>Called before each plan is computed.</summary>
    public Action BeforePlan { get; init; } = () => { };

    /// <summary>Adds the fault analysis to a plan.</summary>
    public Func<PlanForecast, PlanForecast> Analyze { get; init; } = plan => plan;

    /// <summary>Adds the writes and pods of the steps to the planner.</summary>
    public Func<Planner<NumberLive, NumberStep>, Planner<NumberLive, NumberStep>> Extend { get; init; } = planner => planner;

    /// <summary>Replaces the plan that repeats the last decision.</summary>
    public Func<NumberLive, Planner<NumberLive, NumberStep>, PlanForecast>? Simulate { get; init; }

    public ClusterRuntime<NumberDesired, NumberLive, NumberStep> Runtime => field ??= new(this);

    public static ClusterManifest Document(string desired, string? labels = null) =>
        labels is null
            ? new NumberManifest(desired)
            : new NumberManifest(desired) with
            {
                Annotations = ImmutableSortedDictionary<string, string>.Empty.Add(MetadataList.Labels, labels),
            };

    /// <summary>Returns the result of the last reconcile pass from a report: the step, the error or the reason for waiting.</summary>
    public static string Summarize(ClusterReport report) =>
        report.Blocker?.Kind == ReconcileBlockers.PassFailed ? $"failed: {report.Blocker.Reason}" : report.Summary;

    public void Change() => View.GetChangeSignal(Cluster.Namespace, Cluster.Name).Notify();

    protected internal override bool DiffersFromAcceptedSpec(ClusterManifest manifest) => false;

    protected internal override NumberDesired? LoadAcceptedDesired(ClusterKey cluster, ManifestRevision manifestRevision) =>
        Recorded is null ? null : new(Recorded, "accepted");

    protected internal override NumberDesired BuildDesired(
        ClusterManifest manifest,
        ManifestRevision manifestRevision,
        NumberDesired? previousDesired
    ) =>
        new(
            Read(((NumberManifest)manifest).Value) is var desired && desired != Unreadable ? desired : previousDesired?.Value ?? desired,
            manifestRevision.Commit
        )
        {
            Approvals = string.Join(',', manifestRevision.Approvals),
        };

    protected internal override async Task<NumberLive> ObserveAsync(NumberDesired desired, CancellationToken cancellationToken) =>
        new(await Observe(desired.Value, cancellationToken)) { Due = Due };

    protected internal override NumberLive WithRestrictions(NumberDesired desired, NumberLive live) =>
        live.Policy is null ? live : live with { Number = Mark(live.Number), Policy = null };

    public NumberLive AssumeStable(NumberLive live) => live;

    public async Task<NumberLive> ObserveForPlanAsync(
        NumberDesired desired,
        NumberLive? lastObserved,
        CancellationToken cancellationToken
    ) => lastObserved ?? await ObserveAsync(desired, cancellationToken);

    protected internal override Planner<NumberLive, NumberStep> CreatePlanner(NumberDesired desired, NumberLive observed) =>
        Extend(
            new(live => (_decided = Next(desired.Value, live.Number), "next"))
            {
                DecideInstead = (live, mayRun) =>
                    Meanwhile(live.Number) is { } other && (other is not Decision<NumberStep>.Act(var step) || mayRun(step))
                        ? (other, "meanwhile")
                        : null,
            }
        );

    protected internal override Task<StepOutcome> ExecuteAsync(
        NumberDesired desired,
        NumberLive live,
        long observedAt,
        NumberStep step,
        CancellationToken cancellationToken
    ) => Execute(step.Sentence, cancellationToken);

    protected internal override ClusterReport Report(NumberDesired desired, NumberLive live, Decision<NumberStep> decision, string? note) =>
        new()
        {
            Cluster = Cluster,
            Desired = desired.Value,
            Phase = DecisionReport.GetPhase(decision, isSuspended: false),
            Summary = decision switch
            {
                Decision<NumberStep>.Act(var step) => step.Sentence,
                Decision<NumberStep>.Converged => $"{live.Number} ok",
                Decision<NumberStep>.Blocked blocked => blocked.Cause.Rule,
                _ => "waits",
            },
            Blocker = decision.Blocker,
            Conditions =
            [
                .. Condition.CreateOutageConditions(
                    new("Ready", live.Number >= 0, "Sign", "Negative numbers do not serve"),
                    shouldServe: true
                ),
            ],
        };

    /// <summary>The plan repeats the last decision, because tests count the calls to <see cref="Next"/>.</summary>
    protected internal override PlanForecast Plan(NumberDesired desired, NumberLive live)
    {
        BeforePlan();
        if (Simulate is not null)
        {
            return Simulate(live, CreatePlanner(desired, live));
        }

        if (_decided is Decision<NumberStep>.Act(var next) && CreatePlanner(desired, live).FindRefusal(live, next) is { } refusal)
        {
            return new(Cluster, "", "", [], [], default, [], PlanVerdict.Waits, refusal) { Noun = "number" };
        }

        ImmutableArray<PlannedStep> steps = _decided is Decision<NumberStep>.Act(var step) ? [PlannedStep.FromStep(step, live, [])] : [];
        var verdict = $"{live.Number}" == desired.Value ? PlanVerdict.NothingToDo : PlanVerdict.Changes;
        return new(Cluster, "", "", [], steps, default, [], verdict, null) { Noun = "number" };
    }

    protected internal override Task<PlanForecast?> PlanRevertAsync(
        NumberDesired desired,
        NumberLive observed,
        NumberLive end,
        CancellationToken cancellationToken
    ) => Task.FromResult<PlanForecast?>(null);

    public PlanForecast AddDetails(NumberDesired desired, NumberLive live, PlanForecast plan) => Analyze(plan);

    private sealed record NumberManifest(string Value)
        : ClusterManifest(
            Cluster,
            new("world.yaml", 1, 1),
            Value,
            ImmutableSortedDictionary<string, string>.Empty,
            ImmutableSortedDictionary<string, string>.Empty
        );
}

internal sealed record NumberDesired(string Value, string Commit) : IDesired
{
    public ClusterKey Cluster => NumberDomain.Cluster;

    public string Approvals { get; init; } = "";
}

internal sealed record NumberLive(int Number) : LiveState
{
    public Func<int, TimeSpan?> Due { get; init; } = _ => null;

    public override TimeSpan? GetNextTimeout() => Due(Number);

    public override IEnumerable<string> ListDownMembers() => [];
}

internal sealed record NumberStep(string Sentence) : IStep<NumberLive>
{
    public TimeSpan? TimeLimit { get; init; }

    public bool IsDisruptive { get; init; } = true;

    public string Subject { get; init; } = NumberDomain.Cluster.Name;

    public StepDescription Describe(NumberLive liveBefore) =>
        new()
        {
            Symbol = StepSymbol.Change,
            Subject = Subject,
            Sentence = Sentence,
            ClientImpact = "",
            Risk = RiskClass.None,
            Undo = null,
            IsMinor = false,
            IsDisruptive = IsDisruptive,
        };
}
