using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>The results of injecting a single fault at every point of a plan.</summary>
/// <param name="Moments">The number of plan states in which faults were injected.</param>
/// <param name="States">The number of distinct states that were reached after a fault.</param>
/// <param name="Served">The number of reached states in which the cluster has quorum.</param>
/// <param name="WeakSteps">
/// The numbers of the steps during which a single fault causes a loss of quorum. 0 denotes the time before the first step.
/// </param>
/// <param name="Steps">The number of major steps in the plan.</param>
/// <param name="StoppedByRepair">The number of faults that preserve quorum but are followed by an operator step that loses it.</param>
/// <param name="Ends">The number of faults for each final outcome.</param>
/// <param name="IsComplete">False if the check reached a limit before it explored all states.</param>
internal sealed record FaultFindings(
    int Moments,
    int States,
    int Served,
    ImmutableArray<int> WeakSteps,
    int Steps,
    int StoppedByRepair,
    ImmutableSortedDictionary<string, int> Ends,
    bool IsComplete
)
{
    /// <summary>The cluster reaches the plan's final state.</summary>
    public const string AsPlanned = "as planned";

    /// <summary>The operator loops forever, which indicates a bug in the planner.</summary>
    public const string Never = "never";

    /// <summary>The check reached a limit before it determined the outcome.</summary>
    public const string Unknown = "unknown";
}
