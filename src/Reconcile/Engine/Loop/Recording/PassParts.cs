namespace GitOpsOperator.Reconcile.Engine.Loop.Recording;

/// <summary>
/// Splits an observation of a cluster into named parts. The parts are used to compare recorded reconcile passes with the simulated cluster
/// that the planner uses for plans.
/// </summary>
public static class PassParts
{
    /// <summary>The value that represents a missing part of an observation.</summary>
    public const string Nothing = "nothing";

    /// <summary>The prefix that is added to the value of an observed object while the object is being deleted.</summary>
    public const string DeletingPrefix = "going ";

    /// <summary>
    /// Returns the given state, followed by the states that the simulated cluster reaches if the operator takes no step. The sequence ends
    /// when the state stops changing.
    /// </summary>
    /// <param name="advance">Returns the next state, or the same instance if the state does not change.</param>
    /// <param name="maxStateCount">The maximum number of states to return.</param>
    public static IEnumerable<TLive> SimulateIdleStates<TLive>(TLive live, Func<TLive, TLive> advance, int maxStateCount)
        where TLive : class
    {
        for (var round = 0; round < maxStateCount; round++)
        {
            yield return live;
            var nextState = advance(live);
            if (ReferenceEquals(nextState, live))
            {
                yield break;
            }

            live = nextState;
        }
    }
}
