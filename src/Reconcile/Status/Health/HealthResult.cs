namespace GitOpsOperator.Reconcile.Status.Health;

/// <summary>The result of one check, for one replica or for a whole cluster.</summary>
/// <param name="Problems">The problems in any state, sorted by key.</param>
public sealed record HealthResult(HealthCheck Check, ImmutableArray<HealthProblem> Problems)
{
    /// <summary>False if a replica could not be queried. The list of problems may then be incomplete.</summary>
    public bool IsObserved { get; init; } = true;

    /// <summary>False until the check has passed or failed once. A reload does not reset this property.</summary>
    public bool HasVerdict { get; init; } = true;

    /// <summary>True for a limited time after a start or reload, while a new problem might not be visible yet.</summary>
    public bool IsSettling { get; init; }

    /// <summary>The monitors, jobs, PrometheusRules or remote write queues that work on at least one replica.</summary>
    public ImmutableHashSet<string> Working { get; init; } = [];

    /// <summary>The keys of the configured jobs, rules or destinations for which no replica shows a success.</summary>
    public ImmutableHashSet<string> Unproven { get; init; } = [];

    /// <summary>False if the check has items, and none of them shows a success.</summary>
    public bool HasSuccess { get; init; } = true;

    /// <summary>Each kind of monitor has its own selector, so it can disappear alone. The other checks have one kind of work.</summary>
    public int KindsOfWork => Working.DistinctBy(key => Check == HealthCheck.Targets ? key.Split(' ')[0] : "").Count();

    /// <summary>True if a plan has assumed the end of the wait for this result.</summary>
    private bool IsAssumed { get; init; }

    public IEnumerable<HealthProblem> Confirmed =>
        Problems.Where(problem => problem is { State: ProblemState.Confirmed, IsExpected: false });

    /// <summary>The problems that stop a rollout if its change has introduced them.</summary>
    public IEnumerable<HealthProblem> Blocking => Problems.Where(problem => problem.State >= ProblemState.Unresolved);

    /// <summary>True if the result can still get worse without a new failure.</summary>
    public bool IsPending => IsSettling || Problems.Any(problem => problem.State == ProblemState.Suspected);

    /// <summary>Describes how a check that was observable before a change fails without any problem, or returns null.</summary>
    /// <param name="hasLostWorkingItems">True if <see cref="KindsOfWork"/> was higher before the change.</param>
    public string? DescribeSilentFailure(bool hasLostWorkingItems)
    {
        if (IsPending || IsAssumed)
        {
            return null;
        }

        if (!IsObserved || !HasVerdict)
        {
            return $"the operator can no longer check {Check.Type}";
        }

        if (!hasLostWorkingItems)
        {
            return null;
        }

        return Working.IsEmpty
            ? $"nothing that passed {Check.Type} before the change is still running"
            : "all monitors of one kind have lost their targets or are no longer selected";
    }

    /// <summary>Returns the result that a plan expects after waiting: no suspected problem is confirmed.</summary>
    public HealthResult AssumeSettled() =>
        this with
        {
            IsSettling = false,
            IsAssumed = true,
            Problems = [.. Problems.Select(MarkDormantIfSuspected)],
        };

    private static HealthProblem MarkDormantIfSuspected(HealthProblem problem) =>
        problem.State == ProblemState.Suspected ? problem with { State = ProblemState.Dormant } : problem;

    public bool Equals(HealthResult? other) =>
        other is not null
        && Check == other.Check
        && IsObserved == other.IsObserved
        && HasVerdict == other.HasVerdict
        && IsSettling == other.IsSettling
        && Problems.SequenceEqual(other.Problems)
        && HasSuccess == other.HasSuccess
        && Unproven.SetEquals(other.Unproven)
        && Working.SetEquals(other.Working);

    public override int GetHashCode() => HashCode.Combine(Check, Problems.Length);
}
