using static GitOpsOperator.EndToEnd.Tests.Verdicts.ExpectedOutcome;

namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

/// <summary>
/// Combines each kind with each scenario. The seed chooses the amounts, the resource that is short, and whether the CPU limit comes from
/// the LimitRange. Scenarios with a single replica have ample quota, because they also need room for a trial pod.
/// </summary>
internal sealed class VerdictCases(int seed)
{
    private const string Safe = "Safe";
    private const string Outage = "Outage";

    private static readonly string[] Kinds = ["etcd", "valkey", "prometheus", "agent", "alertmanager"];

    private readonly Random _random = new(seed);

    public List<VerdictCase> ListAll() => [.. Kinds.SelectMany(ListCases)];

    /// <summary>Selects two kinds for each scenario, in rotation.</summary>
    public List<VerdictCase> Sample(IEnumerable<VerdictCase> cases) =>
        [
            .. cases
                .GroupBy(item => item.Scenario)
                .SelectMany((kinds, index) => kinds.Concat(kinds).Skip((seed + (2 * index)) % kinds.Count()).Take(2).Distinct()),
        ];

    private List<VerdictCase> ListCases(string kind)
    {
        var initial = new ClusterShape(kind, Size: kind == "etcd" ? 3 : 2, Memory: 128 * _random.Next(4, 9), Volume: _random.Next(1, 4))
        {
            Cpu = _random.Next(2) == 0 ? null : 100 * _random.Next(3, 9),
        };
        return
        [
            .. ListPodChanges(initial),
            .. ListNewClusters(initial),
            .. ListStorageChanges(initial),
            .. ListEtcdChanges(initial),
            .. ListSingleReplicaChanges(initial),
            .. ListRestrictionChanges(initial),
            .. ListDoubtfulChanges(initial),
            .. ListMonitoringChanges(initial),
        ];
    }

    private IEnumerable<VerdictCase> ListPodChanges(ClusterShape initial)
    {
        var moreMemory = initial with { Memory = initial.Memory + (128 * _random.Next(1, 9)) };
        var scaled = initial with { Size = initial.Kind == "etcd" ? 5 : 3 };
        var mixed = scaled with { Memory = moreMemory.Memory, Cpu = 100 * _random.Next(9, 20), Tier = "premium" };
        yield return FitExactly("memory", initial, moreMemory, Safe);
        yield return FallShort("memory", initial, moreMemory);
        yield return FitExactly("scale", initial, scaled, Safe);
        yield return FallShort("scale", initial, scaled);
        yield return FitExactly("mixed", initial, mixed, Safe);
        yield return FallShort("mixed", initial, mixed);
        yield return WithAmpleQuota("cpu-at-max", initial, Propose(initial with { Cpu = VerdictCase.MaxCpu }, Safe));
        yield return WithAmpleQuota("cpu-over-max", initial, new(initial with { Cpu = VerdictCase.MaxCpu + 2 }, Rejected, "maximum cpu"));
        yield return WithAmpleQuota("label-denied", initial, new(initial with { Tier = "reserved" }, Rejected, VerdictCase.PolicyName));
        yield return new("scale-with-quota", initial, initial.ComputeUsage(), ProposeWithQuota(scaled));
    }

    private IEnumerable<VerdictCase> ListNewClusters(ClusterShape shape)
    {
        yield return FitExactly("new", null, shape);
        yield return FallShort("new", null, shape);
        yield return WithAmpleQuota("new-class-missing", null, new(shape with { StorageClass = "absent" }, Waits, "absent"));
        yield return new("new-service-short", null, new() { ["services"] = 0 }, new ProposedShape(shape, Blocked, VerdictCase.QuotaName));
        yield return new("new-with-namespace", null, null, ProposeWithQuota(shape));
    }

    private IEnumerable<VerdictCase> ListStorageChanges(ClusterShape initial)
    {
        var larger = initial with { Volume = initial.Volume + _random.Next(1, 4) };
        yield return FitExactly("volume", initial, larger);
        yield return FallShort("volume", initial, larger, Blocked);

        var onFixedClass = initial with { StorageClass = "fixed" };
        var expansion = new ProposedShape(onFixedClass with { Volume = larger.Volume }, Blocked);
        var moreCpu = new ProposedShape(expansion.Shape with { Cpu = 1000 }, CompletesDespiteBlocker);
        yield return WithAmpleQuota("fixed-volume-then-cpu", onFixedClass, moreCpu, expansion);
        yield return initial.Kind == "etcd"
            ? WithAmpleQuota("fixed-volume-then-class", onFixedClass, new(larger, Converges), expansion)
            : WithAmpleQuota("class-immutable", initial, new(onFixedClass, Blocked));
    }

    /// <summary>Only etcd has Service settings and can change its class. A replacement needs quota for one extra member.</summary>
    private IEnumerable<VerdictCase> ListEtcdChanges(ClusterShape initial)
    {
        if (initial.Kind != "etcd")
        {
            yield break;
        }

        var moved = initial with { StorageClass = "fixed" };
        yield return new("class-exact", initial, (moved with { Size = 4 }).ComputeUsage(), new ProposedShape(moved, Converges));
        yield return new("class-short", initial, moved.ComputeUsage(), new ProposedShape(moved, Rejected, VerdictCase.QuotaName));
        yield return WithAmpleQuota("class-missing", initial, new(initial with { StorageClass = "absent" }, Waits, "absent"));
        yield return FitExactly("service", initial, initial with { HasNodePort = true }, "At risk");
        yield return FallShort("service", initial, initial with { HasNodePort = true }, Blocked);
    }

    /// <summary>If a change scales and restarts, either order of its steps is correct. The probes check a claim of <c>Safe</c>.</summary>
    private static IEnumerable<VerdictCase> ListSingleReplicaChanges(ClusterShape replicated)
    {
        var single = replicated with { Size = 1 };
        var moreMemory = single with { Memory = single.Memory + 256 };
        yield return WithAmpleQuota("single-memory", single, Propose(moreMemory, Outage));
        yield return WithAmpleQuota("single-scale", single, Propose(replicated, Safe));
        yield return WithAmpleQuota("single-mixed", single, Propose(moreMemory with { Size = replicated.Size }, Safe, Outage));
        yield return WithAmpleQuota("to-single-with-memory", replicated, Propose(moreMemory, Safe, Outage));
    }

    /// <summary>These pull requests change no manifest. Only the pods of etcd and Valkey meet <c>restricted</c> by default.</summary>
    private static IEnumerable<VerdictCase> ListRestrictionChanges(ClusterShape initial)
    {
        var shape = initial with { Cpu = 800 };
        var ample = new Restrictions(ComputeAmpleQuota(shape));
        var belowOnePod = new Restrictions(new(ample.Quota) { ["limits.memory"] = (shape.Memory - 1L) << 20 });
        var raised = new Restrictions(new(ample.Quota) { ["limits.memory"] = 2 * ample.Quota["limits.memory"] });
        yield return Restrict("quota-lowered", belowOnePod, AtRisk);
        yield return Restrict("quota-raised", raised, Unaffected);
        yield return Restrict("range-tightened", ample with { MaxCpu = 798 }, AtRisk);
        yield return Restrict("restricted", ample with { EnforcesRestricted = true }, shape.StoresKeys ? Unaffected : AtRisk);
        if (shape.Kind == "alertmanager")
        {
            var neighbor = shape with { Kind = "valkey", Name = "other", Size = 1 };
            yield return Restrict("quota-lowered-for-two", belowOnePod, AtRisk) with
            {
                Neighbor = neighbor,
            };
        }

        VerdictCase Restrict(string scenario, Restrictions restrictions, ExpectedOutcome outcome) =>
            WithAmpleQuota(scenario, shape, new(shape, outcome) { Restrictions = restrictions });
    }

    /// <summary>The operator starts these changes, although they cannot complete. The sandbox has three nodes.</summary>
    private static IEnumerable<VerdictCase> ListDoubtfulChanges(ClusterShape initial)
    {
        var spread = initial with { Size = 3, RequiresOwnNodes = true };
        yield return WithAmpleQuota("nodes-short", spread, new(spread with { Size = 5 }, AtRisk, "anti-affinity"));
        if (initial.Kind == "etcd")
        {
            // A smaller volume needs a temporary fourth member.
            var larger = spread with { Volume = spread.Volume + 1 };
            yield return WithAmpleQuota("nodes-short-for-replacement", larger, new(spread, AtRisk, "anti-affinity"));
        }

        var moreMemory = initial with { Memory = initial.Memory + 256 };
        var approved = new ProposedShape(moreMemory, AtRisk, VerdictCase.RegistryMessage) { Preparation = Preparation.ApproveRejection };
        yield return WithAmpleQuota("rejection-approved", initial, approved);
        yield return WithAmpleQuota("new-label-denied", null, new(initial with { Tier = "reserved" }, AtRisk, VerdictCase.PolicyName));

        if (initial.Kind is "valkey" or "alertmanager")
        {
            var both = new ProposedShape(initial with { Size = 3 }, AtRisk, VerdictCase.QuotaName)
            {
                Neighbor = initial with { Name = "other", Size = 3 },
            };
            var roomForOne = (initial with { Size = 5 }).ComputeUsage();
            yield return new("shared-quota-short", initial, roomForOne, both) { Neighbor = initial with { Name = "other" } };
        }
    }

    private static IEnumerable<VerdictCase> ListMonitoringChanges(ClusterShape initial)
    {
        if (initial.Kind == "prometheus")
        {
            var sharded = initial with { Shards = 2 };
            yield return FitExactly("shards-memory", sharded, sharded with { Memory = sharded.Memory + 256 }, Safe);
        }

        if (initial.Kind == "alertmanager")
        {
            var single = initial with { Size = 1 };
            var sender = single with { Kind = "prometheus", Name = "sender", SendsAlerts = true };
            var deletion = new ProposedShape(single, CutsOffNeighbor) { Preparation = Preparation.AddTombstone };
            yield return WithAmpleQuota("tombstone", single, deletion) with
            {
                Neighbor = sender,
            };
            yield return WithAmpleQuota("zero-replicas", single, new(single with { Size = 0 }, CutsOffNeighbor)) with
            {
                Neighbor = sender,
            };
        }
    }

    private static ProposedShape Propose(ClusterShape shape, params string[] verdicts) => new(shape, Converges) { Verdicts = verdicts };

    private static ProposedShape ProposeWithQuota(ClusterShape shape) => new(shape, Converges) { Restrictions = new(shape.ComputeUsage()) };

    private static Dictionary<string, decimal> ComputeAmpleQuota(ClusterShape shape) => (shape with { Size = 20 }).ComputeUsage();

    private static VerdictCase WithAmpleQuota(string scenario, ClusterShape? initial, ProposedShape last, params ProposedShape[] earlier) =>
        new(scenario, initial, ComputeAmpleQuota(last.Shape), [.. earlier, last]);

    private static VerdictCase FitExactly(string change, ClusterShape? initial, ClusterShape proposed, params string[] verdicts) =>
        new($"{change}-exact", initial, proposed.ComputeUsage(), Propose(proposed, verdicts));

    /// <summary>The quota lacks one millicore, byte or object, so Kubernetes would reject only the last write of the change.</summary>
    private VerdictCase FallShort(string change, ClusterShape? initial, ClusterShape proposed, ExpectedOutcome outcome = Rejected)
    {
        var quota = proposed.ComputeUsage();
        var used = initial?.ComputeUsage() ?? [];
        var growing = quota.Keys.Where(name => quota[name] > used.GetValueOrDefault(name)).ToList();
        var resource = growing[_random.Next(growing.Count)];
        quota[resource] -= resource.EndsWith(".cpu", StringComparison.Ordinal) ? 0.001m : 1;
        return new($"{change}-short", initial, quota, new ProposedShape(proposed, outcome, VerdictCase.QuotaName, resource));
    }
}
