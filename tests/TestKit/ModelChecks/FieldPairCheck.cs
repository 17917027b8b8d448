using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>
/// Changes the fields of a manifest alone and in pairs, and runs each change whose verdict is <c>Safe</c>. The change must complete, harm
/// no client and no data, and be revertible without an approval. The check reads only the verdict from a plan. Subclasses derive the harm
/// from the manifests and the simulated states, and must not use the product's risks, effects or service predicates.
/// </summary>
/// <param name="baseFields">The fields in which the initial manifest differs from <see cref="Manifest"/>, as YAML.</param>
internal abstract class FieldPairCheck<TDesired, TState>(string baseFields)
    where TDesired : class
    where TState : class
{
    protected const int MaxPasses = 1000;

    /// <summary>A check in which almost no change is safe would prove nothing.</summary>
    private const double MinSafeShare = 0.05;

    private readonly Dictionary<string, Variant> _variants = [];
    private readonly Dictionary<(Variant, Variant), Result?> _results = [];

    protected abstract string Manifest { get; }

    /// <summary>The field that stops the operator from changing the cluster.</summary>
    protected abstract string SuspendField { get; }

    /// <summary>The paths of all fields in the kind's field table.</summary>
    protected abstract IEnumerable<string> FieldPaths { get; }

    /// <summary>The fields whose pairs run in the check tier.</summary>
    protected abstract IEnumerable<FieldValues> KeyFields { get; }

    /// <summary>The other fields that have several values, or whose effect depends on another field.</summary>
    protected abstract IEnumerable<FieldValues> SpecialFields { get; }

    /// <summary>One value for each remaining field. In pairs, the fields with identical plans change together.</summary>
    protected abstract IEnumerable<JsonObject> OrdinaryValues { get; }

    /// <summary>Checks every single field, and the pairs of key fields that start or end at the initial manifest.</summary>
    public async Task AssertSingleFieldsAndKeyPairsAsync()
    {
        var values = KeyFields.Concat(SpecialFields).SelectMany(field => field.Values).Concat(OrdinaryValues).ToList();
        Assert.Equal("", string.Join(", ", FieldPaths.Except(values.SelectMany(value => ListPaths(value, "")))));
        foreach (var value in values)
        {
            var result = await CheckAsync(GetVariant(), GetVariant(value));
            Assert.True(result is not null, $"{value.ToJsonString()} is invalid or changes nothing");
            await CheckAsync(GetVariant(value), GetVariant());
        }

        foreach (var variant in ListPairs([.. KeyFields]).SelectMany(pair => Combine(pair.First, pair.Second)))
        {
            await CheckAsync(GetVariant(), variant);
            await CheckAsync(variant, GetVariant());
        }

        AssertNoViolations();
    }

    /// <summary>For each pair of fields, checks the changes between all combinations of their values.</summary>
    public async Task AssertAllPairsAsync()
    {
        List<FieldValues> fields = [.. KeyFields, .. SpecialFields, .. await GroupOrdinaryValuesAsync()];
        foreach (var (first, second) in ListPairs(fields))
        {
            var variants = Combine(first, second).ToList();
            foreach (var (before, after) in variants.SelectMany(before => variants.Select(after => (before, after))))
            {
                await CheckAsync(before, after);
            }
        }

        Report($"{FieldPaths.Count()} fields in {fields.Count} groups, {ListPairs(fields).Count()} pairs of groups");
        AssertNoViolations();
    }

    public static JsonObject Parse(string fields) => ManifestText.Parse(fields).AsObject();

    /// <summary>Lists the paths of all fields that a value sets, such as <c>storage</c> and <c>storage.size</c>.</summary>
    protected static IEnumerable<string> ListPaths(JsonNode? node, string prefix) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => ListPaths(field.Value, $"{prefix}{field.Key}.").Append(prefix + field.Key)),
            JsonArray items => items.SelectMany(item => ListPaths(item, prefix)),
            _ => [],
        };

    /// <summary>Returns null if the manifest is invalid.</summary>
    protected abstract TDesired? Read(JsonObject manifest);

    /// <summary>Returns a converged cluster with data, or null if the manifest needs a resource that the simulation lacks.</summary>
    protected abstract Task<TState?> CreateAsync(Variant variant);

    protected abstract Task<PlanForecast> PlanAsync(TState state, TDesired desired);

    /// <summary>Returns the plan that the product computes for the revert of a plan.</summary>
    protected abstract Task<PlanForecast?> PlanRevertAsync(TState start, TDesired before, TDesired after, PlanForecast plan);

    /// <summary>Runs the planner until it converges or stops. The run grants no approval.</summary>
    protected abstract Task<Run> RunAsync(TState state, TDesired desired);

    /// <summary>Lists the interruptions of service and the deletions of data in a run.</summary>
    protected abstract IEnumerable<string> ListHarm(JsonNode specBefore, JsonNode specAfter, IReadOnlyList<TState> states);

    private static IEnumerable<(FieldValues First, FieldValues Second)> ListPairs(List<FieldValues> fields) =>
        fields.SelectMany((first, index) => fields.Skip(index + 1).Select(second => (first, second)));

    private static ReviewVerdict GetVerdict(PlanForecast simulation, PlanFindings findings) =>
        new ClusterReview(simulation.Cluster, ManifestChangeKind.Changed, [], new PlanDraft(simulation, [findings]).Conclude()).Verdict;

    private static void Report(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private IEnumerable<Variant> Combine(FieldValues first, FieldValues second) =>
        from firstValue in first.Values.Prepend([])
        from secondValue in second.Values.Prepend([])
        select GetVariant(firstValue, secondValue);

    private Variant GetVariant(params JsonObject[] values)
    {
        var name = string.Join(" + ", values.Where(value => value.Count > 0).Select(value => value.ToJsonString()));
        if (_variants.TryGetValue(name, out var known))
        {
            return known;
        }

        var manifest = Parse(Manifest);
        var spec = manifest["spec"]!.AsObject();
        foreach (var value in values.Prepend(Parse(baseFields)))
        {
            ManifestPatch.Merge(spec, value);
        }

        var desired = Read(manifest);
        var resumed = spec.Remove(SuspendField) ? Read(manifest) : desired;
        var revert = manifest.DeepClone().AsObject();
        return _variants[name] = new(name, spec, desired, resumed, revert["spec"]!.AsObject().Remove("restore") ? Read(revert) : resumed);
    }

    /// <summary>Merges the values whose plans are identical in both directions, as long as the merged value has those plans too.</summary>
    private async Task<IEnumerable<FieldValues>> GroupOrdinaryValuesAsync()
    {
        var groups = new List<(string Plans, JsonObject Value)>();
        foreach (var value in OrdinaryValues)
        {
            var plans = await DescribePlansAsync(value);
            var index = groups.FindLastIndex(group => group.Plans == plans);
            var merged = index < 0 ? [] : groups[index].Value.DeepClone().AsObject();
            ManifestPatch.Merge(merged, value);
            if (index >= 0 && await DescribePlansAsync(merged) == plans)
            {
                groups[index] = (plans, merged);
            }
            else
            {
                groups.Add((plans, value));
            }
        }

        return groups.Select(group => new FieldValues([group.Value]));
    }

    private async Task<string> DescribePlansAsync(JsonObject value) =>
        $"{await CheckAsync(GetVariant(), GetVariant(value))} {await CheckAsync(GetVariant(value), GetVariant())}";

    /// <summary>Returns null if a manifest is invalid, or if the first one cannot run.</summary>
    private async Task<Result?> CheckAsync(Variant before, Variant after)
    {
        TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
        if (_results.TryGetValue((before, after), out var known) || before == after || before.Desired is null || after.Desired is null)
        {
            return known;
        }

        if (await (before.Cluster ??= CreateAsync(before)) is not { } start)
        {
            return null;
        }

        var plan = await PlanAsync(start, after.Desired);
        var verdict = GetVerdict(plan, PlanFindings.None);
        var violation = plan.Effects.FirstOrDefault(effect => !GitOpsOperator.TestKit.VerdictAgreement.StatesLoss(effect))?.Step
            is { } silentStep
            ? $"{silentStep.Kind} states no loss"
            : null;
        if (verdict == ReviewVerdict.Safe)
        {
            var revert = plan.Steps.IsEmpty ? null : await PlanRevertAsync(start, before.Resumed!, after.Desired, plan);
            verdict = GetVerdict(plan, PlanFindings.FromRevert(plan, revert));
            violation = (verdict, await FindBrokenPromiseAsync(start, before, after)) switch
            {
                (ReviewVerdict.Safe, { } brokenPromise) => $"Safe, but {brokenPromise}",
                (not ReviewVerdict.Safe, null) => $"{verdict} because of {revert?.Stop?.Rule}, but the revert completes",
                _ => null,
            };
        }

        return _results[(before, after)] = new(verdict, string.Join(' ', plan.Steps.Select(step => step.Kind)), violation);
    }

    private async Task<string?> FindBrokenPromiseAsync(TState start, Variant before, Variant after)
    {
        var change = await RunAsync(start, after.Desired!);
        if (change.Stop is not null)
        {
            return $"the change stops at {change.Stop}";
        }

        if (ListHarm(before.Spec, after.Spec, change.States).FirstOrDefault() is { } harm)
        {
            return harm;
        }

        var revert = await RunAsync(change.States[^1], before.Revert!);
        return revert.Stop is null ? null : $"the revert stops at {revert.Stop}";
    }

    private void AssertNoViolations()
    {
        var counts = _results.Values.CountBy(result => result!.Verdict).OrderBy(count => count.Key).ToDictionary();
        Report($"{_results.Count} changes: {string.Join(", ", counts.Select(count => $"{count.Value} {count.Key}"))}");
        var violations =
            from entry in _results
            where entry.Value!.Violation is not null
            let change = $"from [{entry.Key.Item1.Name}] to [{entry.Key.Item2.Name}]"
            orderby change.Length
            group change by entry.Value!.Violation into changes
            select $"{changes.Key} ({changes.Count()} changes):\n  {string.Join("\n  ", changes.Take(8))}\n";
        var text = string.Concat(violations);
        Assert.True(text.Length == 0, text);
        Assert.InRange(counts.GetValueOrDefault(ReviewVerdict.Safe), MinSafeShare * _results.Count, _results.Count);
    }

    /// <param name="States">The initial state, and the state after each step and each wait.</param>
    /// <param name="Stop">The rule at which the run ended, or null if it converged.</param>
    protected sealed record Run(IReadOnlyList<TState> States, string? Stop);

    protected sealed class Variant(string name, JsonNode spec, TDesired? desired, TDesired? resumed, TDesired? revert)
    {
        public string Name => name;

        public JsonNode Spec => spec;

        public TDesired? Desired => desired;

        /// <summary>The same manifest without a suspension.</summary>
        public TDesired? Resumed => resumed;

        /// <summary>The manifest that undoes a later change. It neither suspends the cluster nor repeats a completed restore.</summary>
        public TDesired? Revert => revert;

        public Task<TState?>? Cluster { get; set; }
    }

    private sealed record Result(ReviewVerdict Verdict, string Steps, string? Violation);
}

/// <summary>The values of one field other than its initial value, each as a patch for <c>spec</c>.</summary>
internal sealed record FieldValues(IReadOnlyList<JsonObject> Values)
{
    public static FieldValues Of(params string[] values) => new([.. values.Select(value => ManifestText.Parse(value).AsObject())]);
}
