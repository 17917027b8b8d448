using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>
/// Runs reconcile passes with a maintenance window and faults, and checks the template of every new pod. While the window is closed, a
/// replica gets a new template only if its rollout began inside the window, or if the template may cure a crash.
/// </summary>
internal sealed class WindowSimulation(ServerScenario scenario)
{
    /// <summary>The template with which each replica last ran.</summary>
    private readonly Dictionary<(int Shard, int Ordinal), string?> _ran = [];

    /// <summary>The template with which a replica crashes. Any other template cures the crash.</summary>
    private readonly Dictionary<(int Shard, int Ordinal), string?> _crashes = [];

    /// <summary>The number of passes for which a replica is still starting.</summary>
    private readonly Dictionary<(int Shard, int Ordinal), int> _delays = [];

    private readonly HashSet<string> _started = [];
    private readonly HashSet<((int Shard, int Ordinal) Replica, string Template)> _excused = [];
    private readonly List<string> _log = [];

    /// <summary>Whether the cluster holds a disruption slot for a planned change.</summary>
    private bool _isChanging;

    public ServerScenario Scenario { get; private set; } = scenario;

    /// <summary>Injects a defect that treats every step as a repair in certain states.</summary>
    public Func<ServersLive, bool> IsUrgent { get; init; } = _ => false;

    public bool IsOpen { get; private set; }

    /// <summary>The remediation that the last pass added to the reason for a postponement.</summary>
    public string? Advice { get; private set; }

    /// <summary>The descriptions of the disruptive steps that have run.</summary>
    public List<string> Disruptions { get; } = [];

    public ServersLive Live => Scenario.Shards.Observe();

    public IEnumerable<((int Shard, int Ordinal) Key, ShardLive Shard, ReplicaLive Replica)> Replicas =>
        Scenario.Shards.Live.Shards.SelectMany(
            shard => shard.Replicas,
            (shard, replica) => ((shard.Index, replica.Ordinal), shard, replica)
        );

    public void SetWindow(bool isOpen)
    {
        IsOpen = isOpen;
        _log.Add(isOpen ? "the window opens" : "the window closes");
    }

    public void RestartOperator()
    {
        _isChanging = false;
        _log.Add("the operator restarts");
    }

    public void Commit(string fields)
    {
        Scenario = Scenario.Commit(ServerScenario.Parse(fields))!;
        _log.Add($"commit {fields}");
    }

    /// <summary>Evicts a pod. Its successor is slow to start.</summary>
    public void Drain(int shard, int ordinal)
    {
        NoteTemplates();
        _delays[(shard, ordinal)] = 6;
        Change((shard, ordinal), SimulatedShards.Terminate);
        _log.Add($"{shard}-{ordinal} is drained");
    }

    public void Crash(int shard, params int[] ordinals)
    {
        foreach (var (key, _, replica) in Replicas.Where(entry => entry.Key.Shard == shard && ordinals.Contains(entry.Key.Ordinal)))
        {
            _crashes[key] = replica.TemplateHash;
            _log.Add($"{shard}-{key.Ordinal} crashes");
        }

        ApplyFaults();
    }

    public void Change((int Shard, int Ordinal) key, Func<ReplicaLive, ReplicaLive> change) =>
        Scenario = Scenario with
        {
            Shards = Scenario.Shards.Change(key.Shard, shard =>
                shard with
                {
                    Replicas = [.. shard.Replicas.Select(replica => replica.Ordinal == key.Ordinal ? change(replica) : replica)],
                }
            ),
        };

    public async Task<PlanForecast> PlanAsync()
    {
        await RenderAsync();
        return Scenario.Subject.Plan(Scenario.Desired, Live);
    }

    public async Task RunAsync(int passes = 25)
    {
        for (var pass = 0; pass < passes; pass++)
        {
            await PassAsync();
        }
    }

    /// <summary>Runs one reconcile pass. If no step runs, Kubernetes and the servers make progress instead.</summary>
    public async Task<Decision<ServerStep>> PassAsync()
    {
        await RenderAsync();
        var live = Live;
        var model = Scenario.Subject.CreateModel(Scenario.Desired, live);
        var context = model.Compare(live);
        NoteTemplates();
        NoteExcuses(context);
        var decision = Scenario.Subject.Decide(Scenario.Desired, live);
        Advice = null;
        if (decision is Decision<ServerStep>.Act { Step: var postponed } && !MayRun(live, postponed))
        {
            var other = Scenario.Subject.DecideInstead(context, postponed, candidate => MayRun(live, candidate));
            Advice = other?.Blocker?.Remediation;
            decision = other ?? decision;
        }

        if (decision is Decision<ServerStep>.Act { Step: var step } && Admit(context, step))
        {
            _log.Add(step.Describe(live).Sentence);
            Scenario = Scenario with { Shards = Scenario.Shards.Execute(step, model) };
            return decision;
        }

        _isChanging &= decision is Decision<ServerStep>.Progress;
        Scenario = Scenario with { Shards = Scenario.Shards.Advance(Scenario.Subject, model) };
        ApplyFaults();
        NoteTemplates();
        return decision;
    }

    private async Task RenderAsync()
    {
        var live = await Scenario.Subject.RenderAsync(Scenario.Desired, Scenario.Shards.Live);
        Scenario = Scenario with { Shards = Scenario.Shards with { Live = live } };
    }

    /// <summary>Decides as the operator's admission stage does.</summary>
    private bool Admit(ServerComparison context, ServerStep step)
    {
        var description = step.Describe(context.Live);
        if (!description.IsDisruptive)
        {
            return true;
        }

        if (!MayRun(context.Live, step))
        {
            return false;
        }

        var isUrgent = ServerUrgency.Classify(context.Live, step).Urgent || IsUrgent(context.Live);
        _isChanging = (_isChanging || !isUrgent) && !ServerUrgency.EndsRollout(context.Live, step);
        if (IsOpen)
        {
            _started.UnionWith(context.Pods.DesiredShardIndexes.Select(context.Pods.GetTemplateHash));
        }

        Disruptions.Add(description.Sentence);
        return true;
    }

    private bool MayRun(ServersLive live, ServerStep step)
    {
        var (isUrgent, hasStarted) = ServerUrgency.Classify(live, step);
        return !step.Describe(live).IsDisruptive || isUrgent || IsUrgent(live) || IsOpen || (hasStarted ?? _isChanging);
    }

    private void ApplyFaults()
    {
        foreach (var (key, _, replica) in Replicas.Where(entry => !entry.Replica.Terminating))
        {
            if (Crashes(key, replica))
            {
                Change(key, SimulatedShards.Fail);
            }
            else if (_delays.GetValueOrDefault(key) > 0)
            {
                _delays[key]--;
                Change(key, SimulatedShards.Stop);
            }
        }
    }

    private bool Crashes((int Shard, int Ordinal) key, ReplicaLive replica) =>
        _crashes.TryGetValue(key, out var template) && template == replica.TemplateHash;

    /// <summary>
    /// Permits the desired template for a replica that crashes, unless it has a new version. The fix for a stuck rollout also replaces the
    /// template for which the remaining replicas are waiting. A missing StatefulSet can only be recreated from the current manifest.
    /// </summary>
    private void NoteExcuses(ServerComparison context)
    {
        var orphans = _ran.Keys.Where(key => context.Live.FindShard(key.Shard)?.Set is null);
        _excused.UnionWith(orphans.Select(key => (key, context.Pods.GetTemplateHash(key.Shard))));
        var isAnyCrashing = Replicas.Any(entry => Crashes(entry.Key, entry.Replica));
        foreach (var (key, shard, replica) in Replicas)
        {
            var isWaiting = shard.Set is { } set && set.TemplateHash != replica.TemplateHash;
            var isVersionKnown =
                context.Pods.DesiredVersion == shard.Set?.Version || context.Pods.DesiredVersion == context.Pods.ConfirmedVersion;
            if (isVersionKnown && (Crashes(key, replica) || (isAnyCrashing && isWaiting)))
            {
                _excused.Add((key, context.Pods.GetTemplateHash(key.Shard)));
            }
        }
    }

    private void NoteTemplates()
    {
        foreach (var (key, shard, replica) in Replicas)
        {
            var template = replica.TemplateHash!;
            var isKept = _ran.GetValueOrDefault(key, template) == template;
            Assert.True(
                isKept || IsOpen || _started.Contains(template) || _excused.Contains((key, template)),
                $"closed-window-changes-no-replica: {key} has a new template after: {string.Join("; ", _log)}"
            );
            _ran[key] = template;
            if (key.Ordinal >= shard.Set?.Replicas)
            {
                _ran.Remove(key);
            }
        }
    }
}
