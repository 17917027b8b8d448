using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>
/// Model-checks the logic in <c>src/Monitoring</c> for each domain that uses it. Explores every state that is reachable from an empty
/// cluster. The transitions are operator steps, spontaneous events, one fault at a time, and commits at any point.
/// </summary>
/// <param name="beginning">The initial desired state.</param>
/// <param name="next">The planner.</param>
internal sealed class ServerExplorer(
    ServerDesiredModel beginning,
    ServerTransitions moves,
    Func<ServerDesiredModel, ServersLive, Decision<ServerStep>> next
)
{
    private readonly StateGraph<ServerWorld> _worlds = new(world => world.Key());

    /// <summary>Whether to inject faults in which a serving replica is unreachable or its pod is not ready.</summary>
    public bool WithSilence { get; init; } = true;

    /// <summary>Whether to inject faults that delete objects or kill pods.</summary>
    public bool WithLosses { get; init; } = true;

    /// <summary>
    /// Whether to explore only the first and the last possible spontaneous event in each state, which reduces the number of states.
    /// </summary>
    public bool InOrder { get; init; }

    /// <summary>The writes that the API server may refuse. If set, the only other faults are losses during the refusal.</summary>
    public ServerRefusal? Refusal { get; init; }

    /// <summary>The flags of all work that the replicas must perform after convergence.</summary>
    public required int AllWork { get; init; }

    /// <summary>A function that returns the domain-specific properties that a step violates.</summary>
    public Func<ServerWorld, ServerStep, IEnumerable<string>> BrokenByStep { get; init; } = (_, _) => [];

    /// <summary>The names of the violated properties, each with the first path that led to the violation.</summary>
    public Dictionary<string, string> Broken { get; } = [];

    /// <summary>The number of terminal states for each planner decision.</summary>
    public SortedDictionary<string, int> Ends { get; } = [];

    public int States => _worlds.Count;

    public int Transitions => _worlds.Transitions;

    /// <param name="until">The property whose first violation stops the search, or null to explore all states.</param>
    public void Explore(int atMost, string? until, CancellationToken cancellationToken)
    {
        _worlds.Visit(ServerWorld.Beginning(beginning), -1, "the beginning");
        for (var at = 0; at < _worlds.Count; at++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_worlds.Count > atMost)
            {
                Broken.TryAdd("finitely-many-states", $"more than {atMost}: {_worlds.Way(_worlds.Count - 1)}");
                return;
            }

            Expand(at);
            if (until is not null && Broken.ContainsKey(until))
            {
                return;
            }
        }

        if (_worlds.FindCycle() is { } round)
        {
            Broken.TryAdd("no-cycle", string.Join("\n  ", round.Select(id => $"{_worlds[id]}  {Decide(_worlds[id])}")));
        }
    }

    private Decision<ServerStep> Decide(ServerWorld world) =>
        world.RefusesWrites ? world.Wish.Decide(world.Live, Refusal!) : next(world.Wish, world.Live);

    private void Expand(int at)
    {
        var world = _worlds[at];
        var decision = Decide(world);
        if (decision is Decision<ServerStep>.Act { Step: var step })
        {
            Carry(at, step);
        }

        var natural = moves.Natural(world).ToArray();
        if (InOrder && natural.Length > 2)
        {
            natural = [natural[0], natural[^1]];
        }

        foreach (var (description, to) in natural)
        {
            _worlds.Follows(at, _worlds.Visit(to, at, description));
        }

        if (world.Disturbed && decision is Decision<ServerStep>.Converged)
        {
            _worlds.Visit(world with { Disturbed = false }, at, "all is well again");
        }

        if (natural.Length == 0 && decision is not Decision<ServerStep>.Act)
        {
            Rests(at, decision);
        }

        foreach (var property in ServerProperties.BrokenByDecision(world, decision))
        {
            Broken.TryAdd(property, $"{_worlds.Way(at)}\n  decision: {decision}");
        }

        var others = ServerTransitions
            .Faults(world, WithSilence && Refusal is null, WithLosses && (Refusal is null || world.RefusesWrites))
            .Concat(Refusal?.ListEvents(world, decision) ?? [])
            .Concat(ServerTransitions.Recoveries(world))
            .Concat(moves.Commits(world));
        foreach (var (description, to) in others)
        {
            _worlds.Visit(to, at, description);
        }
    }

    private void Carry(int at, ServerStep step)
    {
        var world = _worlds[at];
        var after = moves.Carried(world, step);

        // A state's key omits the details of each suspect, because they would multiply the states beyond the limit. A step that changes
        // only those details would look like a cycle, so the next step is applied too. If the key is still unchanged, the cycle is real.
        if (step is ServerStep.Suspect && after.Key() == world.Key())
        {
            if (Decide(after) is not Decision<ServerStep>.Act following)
            {
                return;
            }

            (world, step) = (after, following.Step);
            after = moves.Carried(world, step);
        }

        _worlds.Follows(at, _worlds.Visit(after, at, $"operator: {step}"));
        foreach (var property in ServerProperties.BrokenBy(world, step, after).Concat(BrokenByStep(world, step)))
        {
            Broken.TryAdd(property, $"{_worlds.Way(at)}\n  operator: {step}\n  {after}");
        }

        foreach (var half in ServerTransitions.HalfDone(world, step))
        {
            _worlds.Visit(half, at, $"operator, half done: {step}");
        }
    }

    private void Rests(int at, Decision<ServerStep> decision)
    {
        var end = decision switch
        {
            Decision<ServerStep>.Blocked blocked => $"Blocked {blocked.Cause.Rule}",
            Decision<ServerStep>.Refused refused => $"Refused {refused.Cause.Rule}",
            Decision<ServerStep>.Progress => "Progress",
            _ => "Converged",
        };
        Ends[end] = Ends.GetValueOrDefault(end) + 1;
        if (decision is Decision<ServerStep>.Progress progress && !_worlds[at].IsHeldByPods)
        {
            Broken.TryAdd("waits-end", $"{_worlds.Way(at)}\n  waits for ever for {progress.Expected}");
        }

        var brokenByRefusal = Refusal?.BrokenAtRest(_worlds[at], decision, AllWork) ?? [];
        foreach (var property in ServerProperties.BrokenAtRest(_worlds[at], decision, AllWork).Concat(brokenByRefusal))
        {
            Broken.TryAdd(property, _worlds.Way(at));
        }
    }
}
