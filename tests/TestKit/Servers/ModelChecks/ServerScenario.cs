using System.Collections.Immutable;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>
/// Runs reconcile passes against <see cref="SimulatedShards"/> and compares the verdicts of plans with the outcome. Each pass renders the
/// configuration again, as the operator does, whereas a plan renders it only once.
/// </summary>
internal sealed record ServerScenario(ServerDomainAdapter Subject, JsonObject Manifest, ServersDesired Desired, SimulatedShards Shards)
{
    private const int MaxPasses = 300;

    /// <summary>The number of consecutive waits after which a run counts as stuck. Replacing a pod takes four waits.</summary>
    private const int MaxWaits = 8;

    public static ServerScenario Create(ServerDomainAdapter subject)
    {
        var manifest = ManifestText.Parse(subject.Manifest).AsObject();
        var desired = subject.Read(manifest)!;
        return new(subject, manifest, desired, new(subject.CreateEmpty(desired), ImmutableDictionary<string, ShardSetLive>.Empty));
    }

    public static JsonObject Parse(string fields) => ManifestText.Parse(fields).AsObject();

    /// <summary>Commits a change to <c>spec</c>. Returns null if the resulting manifest is invalid.</summary>
    public ServerScenario? Commit(JsonObject change) => With(ServerDomainAdapter.Apply(Manifest, change));

    /// <summary>Commits a change and runs passes until the cluster converges or <paramref name="stop"/> returns true.</summary>
    public async Task<ServerScenario> ReachAsync(string fields, Func<ServersLive, bool>? stop = null)
    {
        var run = await Commit(Parse(fields))!.RunAsync(plansEachPass: false, stop);
        Assert.True(stop?.Invoke(run.End.Shards.Live) ?? run.Last is Decision<ServerStep>.Converged, $"{fields} ends with {run.Last}");
        return run.End;
    }

    /// <summary>
    /// Runs the committed change, approves it if necessary, and describes the first wrong verdict. Returns null if there is none.
    /// </summary>
    /// <param name="plansEachPass">Whether to compute a plan at each pass, instead of only at each commit.</param>
    public async Task<string?> FindContradictionAsync(bool plansEachPass)
    {
        var run = await RunAsync(plansEachPass, stop: null);
        if (run is not { Contradiction: null, Last.Blocker.Approval: { } digest })
        {
            return run.Contradiction;
        }

        var approved = Manifest.DeepClone().AsObject();
        approved["metadata"]!["annotations"] = new JsonObject { [ClusterManifest.ApprovalAnnotation] = digest };
        return (await run.End.With(approved)!.RunAsync(plansEachPass, stop: null)).Contradiction;
    }

    private ServerScenario? With(JsonObject manifest) =>
        Subject.Read(manifest) is { } desired ? this with { Manifest = manifest, Desired = desired } : null;

    private async Task<Run> RunAsync(bool plansEachPass, Func<ServersLive, bool>? stop)
    {
        var shards = Shards;
        var plans = new List<(PlanForecast Plan, int Steps)>();
        var steps = new List<string>();
        var waits = 0;
        for (var pass = 0; pass < MaxPasses; pass++)
        {
            shards = shards with { Live = await Subject.RenderAsync(Desired, shards.Live) };
            var live = shards.Observe();
            if (pass == 0 || plansEachPass)
            {
                plans.Add((Subject.Plan(Desired, live), steps.Count));
            }

            var decision = Subject.Decide(Desired, live);
            if (decision is Decision<ServerStep>.Converged || waits == MaxWaits || stop?.Invoke(shards.Live) == true)
            {
                var contradictions = plans.Select(noted => EvaluateRun(noted.Plan, decision, steps[noted.Steps..]));
                return new(this with { Shards = shards }, decision, contradictions.FirstOrDefault(found => found is not null));
            }

            var model = Subject.CreateModel(Desired, live);
            if (decision is Decision<ServerStep>.Act { Step: var step })
            {
                steps.Add(step.Describe(live).Sentence);
                shards = shards.Execute(step, model);
                waits = 0;
            }
            else
            {
                shards = shards.Advance(Subject, model);
                waits++;
            }
        }

        throw new InvalidOperationException($"The run did not finish. Last steps: {string.Join("; ", steps.TakeLast(5))}");
    }

    private static string? EvaluateRun(PlanForecast plan, Decision<ServerStep> last, List<string> stepsAfterPlan) =>
        new RunOutcome(
            $"{DecisionText.Format(last, step => $"{step}")}, after {string.Join("; ", stepsAfterPlan.DefaultIfEmpty("no step"))}",
            HasConverged: last is Decision<ServerStep>.Converged,
            IsRefused: last is Decision<ServerStep>.Refused,
            HasActed: stepsAfterPlan.Count > 0
        ).FindContradiction(plan);

    private sealed record Run(ServerScenario End, Decision<ServerStep> Last, string? Contradiction);
}
