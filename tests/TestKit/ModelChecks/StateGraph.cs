namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>
/// The graph of states that a model check has reached. It stores the first path to each state, and the transitions that involve no fault.
/// </summary>
/// <param name="key">Returns a key that identifies a state and omits all irrelevant details.</param>
internal sealed class StateGraph<TWorld>(Func<TWorld, string> key)
{
    private readonly Dictionary<string, int> _seen = [];
    private readonly List<TWorld> _worlds = [];
    private readonly List<(int From, string By)> _origin = [];
    private readonly List<List<int>> _undisturbed = [];

    public int Count => _worlds.Count;

    public int Transitions { get; private set; }

    public TWorld this[int id] => _worlds[id];

    /// <param name="from">The ID of the previous state, or -1 for an initial state.</param>
    /// <returns>The ID of the state. States are numbered in the order in which they were first reached.</returns>
    public int Visit(TWorld world, int from, string by)
    {
        Transitions++;
        var name = key(world);
        if (!_seen.TryGetValue(name, out var id))
        {
            id = _worlds.Count;
            _seen.Add(name, id);
            _worlds.Add(world);
            _origin.Add((from, by));
            _undisturbed.Add([]);
        }

        return id;
    }

    /// <summary>Records a transition that the operator or its environment makes without a fault.</summary>
    public void Follows(int from, int to) => _undisturbed[from].Add(to);

    /// <summary>Returns a cycle of states that involves no fault, or null if no such cycle exists.</summary>
    public IReadOnlyList<int>? FindCycle()
    {
        var state = new byte[_worlds.Count];
        var stack = new Stack<(int At, int Edge)>();
        for (var root = 0; root < _worlds.Count; root++)
        {
            if (state[root] != 0)
            {
                continue;
            }

            state[root] = 1;
            stack.Push((root, 0));
            while (stack.TryPop(out var top))
            {
                if (top.Edge == _undisturbed[top.At].Count)
                {
                    state[top.At] = 2;
                    continue;
                }

                stack.Push((top.At, top.Edge + 1));
                var to = _undisturbed[top.At][top.Edge];
                if (state[to] == 1)
                {
                    return [.. stack.Select(s => s.At).TakeWhile(s => s != to).Reverse().Prepend(to).Append(to)];
                }

                if (state[to] == 0)
                {
                    state[to] = 1;
                    stack.Push((to, 0));
                }
            }
        }

        return null;
    }

    /// <summary>Describes the last steps of the first path to a state.</summary>
    public string Way(int at)
    {
        var way = new List<string>();
        for (var id = at; id >= 0; id = _origin[id].From)
        {
            way.Add($"{_origin[id].By}\n    {_worlds[id]}");
        }

        way.Reverse();
        return string.Join("\n  ", way.TakeLast(14));
    }
}
