using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Advances one cluster through the model, one turn at a time. In each turn, the caller selects one of several named transitions. Every
/// operator step is checked against the safety properties.
/// </summary>
internal sealed class ModelWalker
{
    /// <summary>
    /// The properties that are not checked for a delayed step. The operator cannot know whether a member starts or recovers between the
    /// observation and the step. A pod's report of data loss disappears with the pod, although the data is still lost. A learner has no
    /// vote that it could forget. A delayed step must still preserve quorum.
    /// </summary>
    private static readonly string[] OfTheMoment =
    [
        "none-that-runs-is-replaced",
        "no-unsealed-start-after-the-first",
        "no-release-is-started-on-newer-data",
        "none-joins-during-a-downgrade",
        "only-lost-data-is-taken-for-lost",
    ];

    private readonly Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> _next;
    private readonly Scope _scope;
    private EtcdLive _seen = null!;
    private Decision<EtcdStep> _decision = null!;

    /// <summary>
    /// The step that the planner chose in the previous turn, with the observation and the record from that turn. Null if no step is
    /// pending.
    /// </summary>
    private (EtcdLive Seen, EtcdStep Step, EtcdRecord? Record)? _late;

    public ModelWalker(Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> next, Scope scope, bool ephemeral)
    {
        _next = next;
        _scope = scope;
        World = World.Beginning(scope.Largest, ephemeral, scope);
        Decide();
    }

    public World World { get; private set; }

    /// <summary>Whether the planner reports that the cluster has converged.</summary>
    public bool HasArrived => _decision is Decision<EtcdStep>.Converged;

    /// <summary>The names of the properties that the operator's last step violated.</summary>
    public IReadOnlyList<string> Broken { get; private set; } = [];

    /// <summary>Replays a trace and skips any turn that is no longer possible.</summary>
    /// <returns>The names of the violated properties, each with the index of the first turn that violated it.</returns>
    public static Dictionary<string, int> Replay(ModelTrace way, Func<EtcdDesired, EtcdLive, Decision<EtcdStep>> next)
    {
        var broken = new Dictionary<string, int>();
        var journey = new ModelWalker(next, way.Scope, way.Ephemeral);
        for (var at = 0; at < way.Turns.Length; at++)
        {
            if (journey.Possible().FirstOrDefault(turn => turn.Name == way.Turns[at]) is not { } turn)
            {
                continue;
            }

            journey.Take(turn);
            foreach (var property in journey.Broken)
            {
                broken.TryAdd(property, at);
            }
        }

        return broken;
    }

    /// <summary>
    /// Returns one transition for each possible outcome of the operator's next step. The result is empty if the operator is waiting.
    /// </summary>
    public IEnumerable<NamedTransition> Operator() =>
        Due is { } step
            ? Numbered("operator", EtcdTransitions.Carried(World, step)).Select(turn => turn with { Step = step, Seen = _seen })
            : [];

    /// <summary>Returns the transitions in which the operator is terminated in the middle of its next step.</summary>
    public IEnumerable<NamedTransition> HalfDone() =>
        Due is { } step ? Numbered("operator, half done", EtcdTransitions.HalfDone(World, step)) : [];

    /// <summary>
    /// Returns the transitions in which another operator instance runs the step from the previous turn. Record updates use optimistic
    /// concurrency, so the record must be unchanged since that turn.
    /// </summary>
    public IEnumerable<NamedTransition> Late() =>
        _late is { } late && late.Record == World.Truth.Record && !Equals(late.Step, Due)
            ? Numbered("another operator, late", EtcdTransitions.Carried(World, late.Step))
                .Select(turn => turn with { Step = late.Step, Seen = late.Seen, IsLate = true })
            : [];

    /// <summary>Returns the transitions that happen without any action by the operator or a user.</summary>
    public IEnumerable<NamedTransition> Natural() =>
        Numbered(EtcdTransitions.Natural(World)).Select(turn => turn with { IsNatural = true });

    /// <summary>Returns the transitions that faults, commits and manual repairs cause.</summary>
    public IEnumerable<NamedTransition> Disturbances() =>
        Numbered(EtcdTransitions.Faults(World, _scope).Concat(EtcdTransitions.Commits(World, _scope)).Concat(EtcdTransitions.Nodes(World)));

    public void Take(NamedTransition turn)
    {
        Broken = turn is { Step: { } step, Seen: { } seen }
            ? [.. Properties.BrokenBy(World, seen, step, turn.To).Where(property => !turn.IsLate || !OfTheMoment.Contains(property))]
            : [];
        _late = turn.IsNatural && Due is { } due ? (_seen, due, World.Truth.Record) : null;
        World = turn.To;
        Decide();
    }

    private EtcdStep? Due => (_decision as Decision<EtcdStep>.Act)?.Step;

    private IEnumerable<NamedTransition> Possible() =>
        Operator().Concat(Natural()).Concat(HalfDone()).Concat(Late()).Concat(Disturbances());

    private void Decide()
    {
        _seen = World.Observed;
        _decision = _next(World.Desired, _seen);
        if (HasArrived && _scope.Foreign == 0)
        {
            World = World.Calm();
        }
    }

    private static IEnumerable<NamedTransition> Numbered(string name, IEnumerable<World> worlds) =>
        Numbered(worlds.Select(to => (name, to)));

    /// <summary>Makes transition names unique by appending a number to each repeated name.</summary>
    private static IEnumerable<NamedTransition> Numbered(IEnumerable<(string Name, World To)> moves)
    {
        var times = new Dictionary<string, int>();
        foreach (var (name, to) in moves)
        {
            var time = times[name] = times.GetValueOrDefault(name) + 1;
            yield return new(time == 1 ? name : $"{name} ({time})", to);
        }
    }

    /// <summary>A named transition to a possible next state.</summary>
    internal sealed record NamedTransition(string Name, World To)
    {
        /// <summary>The step that an operator runs in this transition, or null if no operator completes a step.</summary>
        public EtcdStep? Step { get; init; }

        /// <summary>The observation on which the operator based the step, or null if there is no step.</summary>
        public EtcdLive? Seen { get; init; }

        public bool IsLate { get; init; }

        public bool IsNatural { get; init; }
    }
}
