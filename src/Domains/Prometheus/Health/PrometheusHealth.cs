using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Adds the health results to an observation, and relates each problem to the monitor or rule that has it.</summary>
public sealed class PrometheusHealth
{
    private readonly HealthObserver _observer;
    private readonly TargetDiagnoses _diagnoses;

    public PrometheusHealth(PrometheusEndpoints endpoints, bool isAgent, TimeProvider time)
    {
        var probe = new PrometheusProbe(endpoints, isAgent);
        _observer = new(probe, time);
        _diagnoses = new(endpoints, probe, time);
    }

    public static ImmutableArray<HealthCheck> ListChecks(PrometheusDesired desired)
    {
        var checks = new List<HealthCheck>();
        if (PrometheusManifest.SendsAlerts(desired.Spec))
        {
            checks.Add(HealthCheck.Alerts);
        }

        if (!desired.IsAgent)
        {
            checks.Add(HealthCheck.Rules);
        }

        checks.Add(HealthCheck.Targets);
        checks.Add(HealthCheck.Scrapes);
        if (desired.Spec["remoteWrite"].Count > 0)
        {
            checks.Add(HealthCheck.RemoteWrite);
        }

        if (ThanosBlocks.AreUploaded(desired.Spec) && ThanosSidecar.CanProbe(desired.Spec["thanos"]))
        {
            checks.Add(HealthCheck.Uploads);
        }

        return [.. checks];
    }

    public async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired, PrometheusLive live, CancellationToken cancellationToken)
    {
        live = await _observer.ObserveAsync(live, cancellationToken);
        var diagnosesByMonitor = await _diagnoses.RefreshAsync(desired, live, cancellationToken);
        var optionalMonitors = live
            .Rendered.Selection.Where(resource => resource.HasOptionalTargets)
            .Select(monitor => monitor.Name)
            .ToHashSet();
        var resourcesByFileName = MapFileNamesToRuleResources(live);

        HealthResult AnnotateResult(HealthResult healthResult) =>
            healthResult.Check == HealthCheck.Rules
                ? AnnotateRuleProblems(healthResult, resourcesByFileName)
                : AnnotateMonitorProblems(healthResult, diagnosesByMonitor, optionalMonitors);

        ReplicaLive AnnotateReplica(ReplicaLive replica) => UpdateHealthResults(replica, AnnotateResult);

        var annotatedShards = live.Shards.Select(shard => shard with { Replicas = [.. shard.Replicas.Select(AnnotateReplica)] });
        return live with { Shards = [.. annotatedShards] };
    }

    private static ReplicaLive UpdateHealthResults(ReplicaLive replica, Func<HealthResult, HealthResult> update)
    {
        if (replica.Server is not { } server)
        {
            return replica;
        }

        return replica with
        {
            Server = server with { Health = [.. server.Health.Select(update)] },
        };
    }

    /// <summary>Only a problem of missing targets has a monitor as its key.</summary>
    private static HealthResult AnnotateMonitorProblems(
        HealthResult healthResult,
        Dictionary<string, TargetDiagnoses.Diagnosis> diagnosesByMonitor,
        HashSet<string> optionalMonitors
    )
    {
        var annotatedProblems = healthResult.Problems.Select(problem =>
        {
            var diagnosis = diagnosesByMonitor.GetValueOrDefault(problem.Key);
            var isExpected = optionalMonitors.Contains(problem.Key) && diagnosis is not { IsDiscoveryFailing: true };
            return diagnosis is null && !isExpected ? problem : problem with { Cause = diagnosis?.Cause, IsExpected = isExpected };
        });
        return healthResult with { Problems = [.. annotatedProblems] };
    }

    private static HealthResult AnnotateRuleProblems(HealthResult healthResult, Dictionary<string, string> resourcesByFileName)
    {
        var problems = healthResult.Problems.Select(problem => WithResourceName(problem, resourcesByFileName)).ToImmutableArray();
        var failingResources = problems.Select(problem => problem.Resource ?? "");
        return healthResult with { Problems = problems, Working = [.. resourcesByFileName.Values.Except(failingResources)] };
    }

    /// <summary>Replaces the file name that the probe has reported with the PrometheusRule from which the file was rendered.</summary>
    private static HealthProblem WithResourceName(HealthProblem problem, Dictionary<string, string> resourcesByFileName)
    {
        var resource = resourcesByFileName.GetValueOrDefault(problem.Resource!);
        var subject = resource ?? $"file {HealthText.Quote(problem.Resource!)}";
        return problem with { Resource = resource, Text = $"{subject}: {problem.Text}" };
    }

    /// <summary>Maps the possible file names to each PrometheusRule. In a conflict, the shorter namespace keeps the dash.</summary>
    private static Dictionary<string, string> MapFileNamesToRuleResources(PrometheusLive live)
    {
        Dictionary<string, string> resourcesByFileName = [];
        var ruleResourceNames = live
            .Rendered.Selection.Where(selectedObject => selectedObject.IsIncluded)
            .Select(selectedObject => selectedObject.Name)
            .Concat(live.Confirmed?.Sources?.Keys ?? [])
            .Where(name => name.StartsWith(MonitoringKind.PrometheusRule.Name, StringComparison.Ordinal));
        var shortestNamespaceFirst = ruleResourceNames.OrderBy(name => name.IndexOf('/', StringComparison.Ordinal));
        foreach (var resource in shortestNamespaceFirst)
        {
            if (resource.Split(' ', '/') is [_, var namespaceName, var name])
            {
                resourcesByFileName.TryAdd($"{namespaceName}-{name}.yaml", resource);
                resourcesByFileName.TryAdd($"{namespaceName}_{name}.yaml", resource);
            }
        }

        return resourcesByFileName;
    }
}
