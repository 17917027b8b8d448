using System.Collections.Immutable;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>The result of simulating a single fault at every point of a plan, using the planner's model.</summary>
/// <param name="Verdict">The result, as a sentence without a period.</param>
/// <param name="Details">Sentences without periods that describe the simulated faults, their outcomes and the model's limitations.</param>
/// <param name="States">The number of states with one fault.</param>
/// <param name="Served">The number of these states in which the cluster serves clients.</param>
/// <param name="Complete">Whether all states were explored. False if the search stopped at its limit.</param>
public sealed record FaultCheck(string Verdict, ImmutableArray<string> Details, int States, int Served, bool Complete);
