using System.Text.Json;

namespace GitOpsOperator.Demo;

/// <summary>Compares the plan for a commit with the steps that the operator executes after the commit.</summary>
internal sealed class PlannedChange
{
    private readonly KubernetesEvents _events;
    private readonly IReadOnlyDictionary<string, string[]> _steps;
    private readonly IReadOnlySet<string> _earlier;

    private PlannedChange(KubernetesEvents events, IReadOnlyDictionary<string, string[]> steps, IReadOnlySet<string> earlier) =>
        (_events, _steps, _earlier) = (events, steps, earlier);

    /// <summary>The number of planned steps as text, such as <c>6 steps</c>.</summary>
    public string InWords =>
        _steps.Values.Sum(steps => steps.Length) switch
        {
            0 => "no changes",
            1 => "1 step",
            var count => $"{count} steps",
        };

    /// <summary>Reads a plan. Events that already exist belong to earlier changes and are excluded from the comparison.</summary>
    /// <param name="json">The output of <c>gitops-operator plan --output json</c>.</param>
    public static async Task<PlannedChange> ReadAsync(string json, KubernetesEvents events, CancellationToken cancellationToken)
    {
        using var plans = JsonDocument.Parse(json);
        var steps = plans.RootElement.GetProperty("clusters").EnumerateArray().ToDictionary(GetName, ListSteps);
        var earlier = await events.ReadAsync(cancellationToken);
        return new(events, steps, earlier.Select(entry => entry.Id).ToHashSet(StringComparer.Ordinal));
    }

    /// <summary>Waits until the operator has executed a step of the given kind.</summary>
    /// <exception cref="DemoFailedException">The wait timed out.</exception>
    public async Task UntilDoneAsync(string kind, TimeSpan patience, CancellationToken cancellationToken)
    {
        var events = await UntilAsync(
            events => events.SelectMany(entry => entry).Any(entry => entry.Reason == kind),
            patience,
            cancellationToken
        );
        if (!events.SelectMany(entry => entry).Any(entry => entry.Reason == kind))
        {
            throw new DemoFailedException($"Timed out after {patience.TotalSeconds} s waiting for an event with reason {kind}");
        }
    }

    /// <summary>
    /// Waits until each cluster with planned steps has converged. Returns the differences between planned and executed steps.
    /// </summary>
    /// <param name="onlyCluster">A cluster of the plan, if other clusters may have been repaired since the plan.</param>
    public async Task<IReadOnlyList<string>> CompareAsync(
        TimeSpan patience,
        CancellationToken cancellationToken,
        string? onlyCluster = null
    )
    {
        if (onlyCluster is not null && !_steps.ContainsKey(onlyCluster))
        {
            return [$"the plan does not include {onlyCluster}"];
        }

        var events = await UntilAsync(
            events => _steps.All(plan => plan.Value.Length == 0 || events[plan.Key].LastOrDefault() is { HasConverged: true }),
            patience,
            cancellationToken
        );
        return
        [
            .. _steps
                .Keys.Union(events.Select(cluster => cluster.Key))
                .Where(cluster => onlyCluster is null || cluster == onlyCluster)
                .SelectMany(cluster =>
                    Differences(
                        cluster,
                        _steps.GetValueOrDefault(cluster, []),
                        [.. events[cluster].Where(entry => entry.IsStep).Select(entry => entry.Message)]
                    )
                ),
        ];
    }

    /// <summary>Waits until the condition is true or the timeout expires. Returns the Events since the plan, grouped by cluster.</summary>
    private async Task<ILookup<string, KubernetesEvent>> UntilAsync(
        Func<ILookup<string, KubernetesEvent>, bool> holds,
        TimeSpan patience,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new CancellationTokenSource(patience);
        while (true)
        {
            var all = await _events.ReadAsync(cancellationToken);
            var events = all.Where(entry => !_earlier.Contains(entry.Id)).ToLookup(entry => entry.Cluster);
            if (holds(events) || deadline.IsCancellationRequested)
            {
                return events;
            }

            await Task.Delay(250, cancellationToken);
        }
    }

    private static IEnumerable<string> Differences(string cluster, string[] planned, string[] done) =>
        planned.SequenceEqual(done, StringComparer.Ordinal)
            ? []
            :
            [
                $"Planned steps for {cluster}:",
                .. planned.Select(step => $"  {step}"),
                $"Executed steps for {cluster}:",
                .. done.Select(step => $"  {step}"),
            ];

    private static string GetName(JsonElement plan)
    {
        var cluster = plan.GetProperty("cluster");
        return $"{cluster.GetProperty("domain")}/{cluster.GetProperty("namespace")}/{cluster.GetProperty("name")}";
    }

    /// <summary>Returns the plan's steps, except for minor bookkeeping steps, which have no Events.</summary>
    private static string[] ListSteps(JsonElement plan) =>
        plan.TryGetProperty("steps", out var steps)
            ?
            [
                .. steps
                    .EnumerateArray()
                    .Where(step => !step.GetProperty("minor").GetBoolean())
                    .Select(step => $"{step.GetProperty("sentence")}"),
            ]
            : [];
}
