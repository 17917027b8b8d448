using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Drifts;

namespace GitOpsOperator.Domains.Prometheus.Drifts;

/// <summary>Compares the loaded files and the version of each Prometheus process.</summary>
internal sealed class PrometheusDrift(PrometheusComparison context) : ServerStateDrift(context)
{
    private readonly PrometheusComparison _context = context;

    protected override string ProcessTarget => "prometheus/replicas";

    protected override (string? Published, string Loaded) DescribeUnloaded(ShardLive shard, ReplicaLive replica)
    {
        var process = replica.GetProcess()!;
        var published = shard.GetConfigurationMark();
        if (published is null || process.ConfigurationMark != published)
        {
            return (published, process.ConfigurationMark ?? "a configuration that the operator did not write");
        }

        return DescribeMarks("rules", [.. _context.Live.RuleMarks], process.RuleMarks)
            ?? DescribeMarks("scrape jobs", [.. shard.ListJobMarks()], process.JobMarks)
            ?? (published, "the last reload failed");
    }

    /// <summary>Returns the markers that only one side has, or null if both sides have the same markers.</summary>
    private static (string Published, string Loaded)? DescribeMarks(
        string files,
        ImmutableSortedSet<string> published,
        ImmutableSortedSet<string> loaded
    )
    {
        return published.SetEquals(loaded) ? null : (Format(published.Except(loaded)), Format(loaded.Except(published)));

        string Format(IEnumerable<string> marks) => $"{files}: {string.Join(", ", marks.DefaultIfEmpty("absent"))}";
    }

    protected override IEnumerable<DriftFact> CompareProcess(ShardLive shard, ReplicaLive replica)
    {
        // Compare parsed versions, because vendor builds add a suffix to the version number.
        var version = PrometheusRendering.GetVersion(_context.Desired);
        var facts = base.CompareProcess(shard, replica);
        if (replica.GetProcess() is not { Release: { } liveVersion } process || liveVersion.CompareTo(version) == 0)
        {
            return facts;
        }

        const string Correction = "restarted with the version from Git, one replica per shard at a time";
        var fact = CreateProcessFact($"{_context.GetPodName(shard, replica)}.version", version.ToString(), process.Version, Correction);
        return facts.Prepend(fact with { Class = _context.Pods.IsRolledOut ? DriftClass.Domain : DriftClass.Intent });
    }
}
