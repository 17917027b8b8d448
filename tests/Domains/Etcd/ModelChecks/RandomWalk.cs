using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Samples a state space that is too large to explore completely. A walk interleaves operator steps, spontaneous events, user actions and
/// faults. It occasionally runs a step one turn late. The same seed always produces the same walk.
/// </summary>
internal sealed class RandomWalk(Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> next, Scope scope, int seed)
{
    /// <summary>The number of turns after which the walk starts again with a new cluster. The limit keeps failing traces short.</summary>
    private const int MaxLength = 2000;

#pragma warning disable CA5394 // The walk must be reproducible from its seed and is not security-sensitive.
    private readonly Random _random = new(seed);

    /// <summary>The number of turns in which the cluster was converged.</summary>
    public int Arrivals { get; private set; }

    public int MaxVoters { get; private set; }

    /// <returns>The first violated property and the shortest trace found for it, or null if no property was violated.</returns>
    public (string Property, ModelTrace Way)? Walk(int turns, CancellationToken cancellationToken)
    {
        for (var left = turns; left > 0; left -= MaxLength)
        {
            var ephemeral = _random.Next(4) == 0;
            if (Live(ephemeral, Math.Min(left, MaxLength), cancellationToken) is var (property, taken))
            {
                return (property, Shortened(new(scope, ephemeral, [.. taken]), property, cancellationToken));
            }
        }

        return null;
    }

    private (string Property, List<string> Taken)? Live(bool ephemeral, int turns, CancellationToken cancellationToken)
    {
        var journey = new ModelWalker(next, scope, ephemeral);
        var taken = new List<string>();
        while (taken.Count < turns)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Arrivals += journey.HasArrived ? 1 : 0;
            MaxVoters = Math.Max(MaxVoters, journey.World.Voters.Length);

            // The walk stops when an import is complete, because walks without an import cover the later states.
            if ((journey.HasArrived && scope.Foreign > 0) || Choose(journey) is not { } turn)
            {
                break;
            }

            journey.Take(turn);
            taken.Add(turn.Name);
            if (journey.Broken is [var property, ..])
            {
                return (property, taken);
            }
        }

        return null;
    }

    /// <summary>
    /// Selects the next transition, preferring operator steps and spontaneous events. Returns null if no transition is possible.
    /// </summary>
    private ModelWalker.NamedTransition? Choose(ModelWalker journey)
    {
        if (_random.Next(3) == 0 && Any(journey.Late()) is { } late)
        {
            return late;
        }

        var natural = journey.Natural().ToList();
        if ((natural.Count == 0 || _random.Next(3) > 0) && Any(journey.Operator()) is { } step)
        {
            return _random.Next(10) == 0 && Any(journey.HalfDone()) is { } half ? half : step;
        }

        return natural.Count > 0 && _random.Next(40) > 0 ? Any(natural) : Any(journey.Disturbances()) ?? Any(natural);
    }

    /// <summary>
    /// Shrinks a trace by removing progressively smaller groups of turns, as long as the trace still violates the property.
    /// </summary>
    private ModelTrace Shortened(ModelTrace way, string property, CancellationToken cancellationToken)
    {
        for (var size = Math.Max(1, way.Turns.Length / 2); ; size /= 2)
        {
            for (var at = way.Turns.Length - size; at >= 0; at -= size)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var shorter = way with { Turns = way.Turns.RemoveRange(at, Math.Min(size, way.Turns.Length - at)) };
                if (ModelWalker.Replay(shorter, next).TryGetValue(property, out var last))
                {
                    way = shorter with { Turns = shorter.Turns[..(last + 1)] };
                    at = Math.Min(at, way.Turns.Length);
                }
            }

            if (size == 1)
            {
                return way;
            }
        }
    }

    private ModelWalker.NamedTransition? Any(IEnumerable<ModelWalker.NamedTransition> turns)
    {
        var some = turns.ToList();
        return some.Count == 0 ? null : some[_random.Next(some.Count)];
    }
#pragma warning restore CA5394
}
