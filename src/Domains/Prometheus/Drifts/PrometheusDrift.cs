using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Live.Observing;

namespace GitOpsOperator.Domains.Prometheus.Drifts;

/// <summary>Compares the loaded files and the version of each Prometheus process.</summary>
internal sealed class PrometheusDrift(PrometheusComparison context) : ServerStateDrift(context)
{
    private readonly PrometheusComparison _context = context;

    protected override string ProcessTarget => "prometheus/replicas";

    protected override (string? Published, string Loaded) GetConfigurationIds(ShardLive shard, ReplicaLive replica)
    {
        var process = replica.GetProcess()!;
        var published = shard.GetConfigurationMark();
        if (published is null || process.ConfigurationMark != published)
        {
            return (published, process.ConfigurationMark ?? "a configuration that the operator did not write");
        }

        return DescribeMarkDifference("rules", [.. _context.Live.RuleMarks], process.RuleMarks)
            ?? DescribeMarkDifference("scrape jobs", [.. shard.ListJobMarks()], process.JobMarks)
            ?? (published, "the last reload failed");
    }

    /// <summary>Returns the markers that only one side has, or null if both sides have the same markers.</summary>
    private static (string Published, string Loaded)? DescribeMarkDifference(
        string fileKind,
        ImmutableSortedSet<string> published,
        ImmutableSortedSet<string> loaded
    )
    {
        string FormatMarks(IEnumerable<string> marks) => $"{fileKind}: {string.Join(", ", marks.DefaultIfEmpty("absent"))}";

        return published.SetEquals(loaded) ? null : (FormatMarks(published.Except(loaded)), FormatMarks(loaded.Except(published)));
    }

    protected override IEnumerable<DriftFact> CompareProcess(ShardLive shard, ReplicaLive replica)
    {
        // Compare parsed versions, because vendor builds add a suffix to the version number.
        var desiredVersion = PrometheusRendering.GetVersion(_context.Desired);
        var facts = base.CompareProcess(shard, replica);
        var process = replica.GetProcess();
        if (process?.Release is not { } liveVersion)
        {
            return facts;
        }

        if (liveVersion.CompareTo(desiredVersion) == 0)
        {
            return facts;
        }

        const string Correction = "restarted with the version in the manifest, one replica per shard at a time";
        var fact = CreateProcessFact(
            $"{_context.GetPodName(shard, replica)}.version",
            desiredVersion.ToString(),
            process.Version,
            Correction
        );
        return facts.Prepend(fact with { Class = _context.Pods.IsRolledOut ? DriftClass.Domain : DriftClass.Intent });
    }
}
