namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>The results of injecting faults at every point of a plan, one fault at a time.</summary>
/// <param name="StateCount">The number of distinct cluster states that were reached after a fault.</param>
/// <param name="StepsWithQuorumLoss">
/// The numbers of the steps during which a single fault causes a loss of quorum. Step 0 is the time before the first step.
/// </param>
/// <param name="StepCount">The number of major steps in the plan.</param>
/// <param name="DelayedQuorumLossCount">
/// The number of faults that cause a delayed loss of quorum. The cluster survives the fault itself, but loses quorum during the operator's
/// next steps.
/// </param>
/// <param name="FaultCountByOutcome">The number of faults that led to each final outcome.</param>
/// <param name="IsComplete">True if the check explored all states without reaching a limit.</param>
internal sealed record FaultFindings(
    int InjectionPoints,
    int StateCount,
    int StatesWithQuorum,
    ImmutableArray<int> StepsWithQuorumLoss,
    int StepCount,
    int DelayedQuorumLossCount,
    ImmutableSortedDictionary<string, int> FaultCountByOutcome,
    bool IsComplete
)
{
    /// <summary>The outcomes that the same faults have without the change.</summary>
    public ImmutableArray<string> BaselineOutcomes { get; init; } = [];

    /// <summary>The cluster reaches the plan's final state.</summary>
    public const string AsPlanned = "as planned";

    /// <summary>The operator loops forever, which indicates a bug in the planner.</summary>
    public const string EndlessLoop = "never";

    /// <summary>The check reached a limit before it determined the outcome.</summary>
    public const string Unknown = "unknown";
}
