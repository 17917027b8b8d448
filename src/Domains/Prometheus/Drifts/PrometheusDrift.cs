using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Drifts;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Drifts;

/// <summary>Adds the job Secrets, the rule ConfigMaps and the version of each process to the drift detection.</summary>
internal sealed class PrometheusDrift(PrometheusComparison context, ServerRendering rendering, KubernetesView view)
    : ServerDrift(context, rendering, view)
{
    private readonly PrometheusComparison _context = context;

    protected override string ProcessTarget => "prometheus/replicas";

    protected override IEnumerable<MountedFiles> ListFiles()
    {
        var live = _context.Live;
        var names = _context.Names;
        var requiredCount = Math.Min(live.Confirmed!.Rules.Length, live.Rendered.Files!.Rules.Length);
        var ruleMaps = live.RuleDigests.Select(
            (digest, index) => new MountedFiles(V1ConfigMap.KubeKind, names.GetRuleMap(index), digest, index < requiredCount)
        );
        return [.. live.Shards.SelectMany(ListJobSecrets), .. base.ListFiles(), .. ruleMaps];

        IEnumerable<MountedFiles> ListJobSecrets(ShardLive shard) =>
            shard.AdditionalFiles.Select(
                (jobs, index) => new MountedFiles(V1Secret.KubeKind, names.GetJobSecret(shard.Index, index), jobs.Digest)
            );
    }

    protected override (string? Published, string Loaded) DescribeUnloaded(ShardLive shard, ReplicaLive replica) =>
        (shard.GetConfigurationMark(), replica.GetProcess()!.ConfigurationMark ?? "a configuration that the operator did not write");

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
