using static GitOpsOperator.EndToEnd.Tests.ExpectedOutcome;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>
/// Combines each kind with each scenario. The seed chooses the amounts, the resource that is short, and whether the CPU limit comes from
/// the LimitRange. All clusters are replicated, because a single replica would need quota for a trial pod.
/// </summary>
internal sealed class VerdictCases(int seed)
{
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
        return [.. ListPodChanges(initial), .. ListNewClusters(initial), .. ListStorageChanges(initial), .. ListEtcdChanges(initial)];
    }

    private IEnumerable<VerdictCase> ListPodChanges(ClusterShape initial)
    {
        var moreMemory = initial with { Memory = initial.Memory + (128 * _random.Next(1, 9)) };
        var scaled = initial with { Size = initial.Kind == "etcd" ? 5 : 3 };
        var mixed = scaled with { Memory = moreMemory.Memory, Cpu = 100 * _random.Next(9, 20), Tier = "premium" };
        yield return FitExactly("memory", initial, moreMemory);
        yield return FallShort("memory", initial, moreMemory);
        yield return FitExactly("scale", initial, scaled);
        yield return FallShort("scale", initial, scaled);
        yield return FitExactly("mixed", initial, mixed);
        yield return FallShort("mixed", initial, mixed);
        yield return WithAmpleQuota("cpu-at-max", initial, new(initial with { Cpu = VerdictCase.MaxCpu }, Converges));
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
        yield return FitExactly("service", initial, initial with { HasNodePort = true });
        yield return FallShort("service", initial, initial with { HasNodePort = true }, Blocked);
    }

    private static ProposedShape ProposeWithQuota(ClusterShape shape) => new(shape, Converges) { Quota = shape.ComputeUsage() };

    private static VerdictCase WithAmpleQuota(string scenario, ClusterShape? initial, ProposedShape last, params ProposedShape[] earlier) =>
        new(scenario, initial, (last.Shape with { Size = 20 }).ComputeUsage(), [.. earlier, last]);

    private static VerdictCase FitExactly(string change, ClusterShape? initial, ClusterShape proposed) =>
        new($"{change}-exact", initial, proposed.ComputeUsage(), new ProposedShape(proposed, Converges));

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
