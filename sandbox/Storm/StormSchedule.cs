namespace GitOpsOperator.Sandbox.Storm;

/// <param name="Pause">The delay after the previous event.</param>
/// <param name="Pick">A random number that selects the target among the members that exist when the event runs.</param>
/// <param name="Lasts">The duration of the fault, or zero for an instantaneous action.</param>
internal sealed record StormEvent(int Number, TimeSpan Pause, StormAction Action, int Pick, TimeSpan Lasts);

/// <summary>
/// Generates the actions and their timing from a seed. The targets also depend on which members exist when each event runs.
/// </summary>
internal static class StormSchedule
{
    private const double ShortestPause = 2;
    private const double MaxPause = 12;

    /// <summary>Returns an infinite sequence of events.</summary>
    public static IEnumerable<StormEvent> Of(int seed)
    {
        var random = new Random(seed);
        var weights = StormAction.All.Sum(action => action.Weight);
        for (var number = 1; ; number++)
        {
            var drawn = random.Next(weights);
            var action = StormAction.All.First(candidate => (drawn -= candidate.Weight) < 0);
            yield return new(
                number,
                TimeSpan.FromSeconds(ShortestPause + (random.NextDouble() * (MaxPause - ShortestPause))),
                action,
                random.Next(),
                TimeSpan.FromSeconds(action.Min + (random.NextDouble() * (action.Max - action.Min)))
            );
        }
    }
}
