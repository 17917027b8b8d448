namespace GitOpsOperator.Reconcile.Plans;

/// <summary>The result of a simulation that injects a single fault at each point of a plan.</summary>
/// <param name="Verdict">
/// The conclusion, without a final period. It must include every finding that a user has to act on, because details are hidden by default.
/// </param>
/// <param name="Details">
/// Descriptions of the simulated faults, their outcomes and the limitations of the simulation, as sentences without periods.
/// </param>
/// <param name="States">The number of simulated cluster states that contain one fault.</param>
/// <param name="Served">The number of these states in which the cluster serves clients.</param>
/// <param name="Complete">True if all states were explored. False if the search stopped at its limit.</param>
public sealed record FaultCheck(string Verdict, ImmutableArray<string> Details, int States, int Served, bool Complete);
