namespace GitOpsOperator.Reconcile.Recording;

/// <summary>Splits an observation into named parts, to compare recorded passes with the model.</summary>
public static class PassParts
{
    /// <summary>The value that represents a missing part of an observation.</summary>
    public const string Nothing = "nothing";

    /// <summary>The prefix that marks the value of a part that is being deleted.</summary>
    public const string Going = "going ";

    /// <summary>
    /// Returns a state followed by the states that the model reaches without any step. The sequence ends when the state stops changing.
    /// </summary>
    /// <param name="advance">Returns the next state, or the same instance if the state does not change.</param>
    /// <param name="rounds">The maximum number of states to return.</param>
    public static IEnumerable<TLive> AndAfter<TLive>(TLive live, Func<TLive, TLive> advance, int rounds)
        where TLive : class
    {
        for (var round = 0; round < rounds; round++)
        {
            yield return live;
            var next = advance(live);
            if (ReferenceEquals(next, live))
            {
                yield break;
            }

            live = next;
        }
    }
}
