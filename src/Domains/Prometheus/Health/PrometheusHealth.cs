using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Adds the health results to an observation, and relates each problem to the monitor or rule that has it.</summary>
public sealed class PrometheusHealth(PrometheusEndpoints endpoints, bool isAgent, TimeProvider time)
{
    private readonly HealthObserver _observer = new(new PrometheusProbe(endpoints, isAgent), time);
    private readonly TargetDiagnoses _diagnoses = new(endpoints, time);

    public static ImmutableArray<HealthCheck> ListChecks(PrometheusDesired desired)
    {
        var sendsAlerts = desired.Spec["alerting"]["alertmanagers"].Count > 0 || desired.Spec["additionalAlertManagerConfigs"].Exists;
        HealthCheck?[] checks =
        [
            sendsAlerts ? HealthCheck.Alerts : null,
            desired.IsAgent ? null : HealthCheck.Rules,
            HealthCheck.Targets,
            HealthCheck.Scrapes,
            desired.Spec["remoteWrite"].Count > 0 ? HealthCheck.RemoteWrite : null,
        ];
        return [.. checks.OfType<HealthCheck>()];
    }

    public async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired, PrometheusLive live, CancellationToken cancellationToken)
    {
        live = await _observer.ObserveAsync(live, cancellationToken);
        var causes = await _diagnoses.FindCausesAsync(desired, live, cancellationToken);
        var optionalMonitors = live.Rendered.Selection.Where(item => item.HasOptionalTargets).Select(item => item.Name).ToHashSet();
        var rules = MapRuleFiles(live);
        return live with
        {
            Shards = [.. live.Shards.Select(shard => shard with { Replicas = [.. shard.Replicas.Select(AnnotateReplica)] })],
        };

        ReplicaLive AnnotateReplica(ReplicaLive replica) =>
            replica.Server is { } server
                ? replica with
                {
                    Server = server with { Health = [.. server.Health.Select(AnnotateResult)] },
                }
                : replica;

        HealthResult AnnotateResult(HealthResult result) =>
            result.Check == HealthCheck.Rules
                ? AnnotateRules(result)
                : result with
                {
                    Problems = [.. result.Problems.Select(AnnotateMonitor)],
                };

        // Only a problem of missing targets has a monitor as its key.
        HealthProblem AnnotateMonitor(HealthProblem problem) =>
            problem with
            {
                Cause = causes.GetValueOrDefault(problem.Key),
                IsExpected = optionalMonitors.Contains(problem.Key),
            };

        HealthResult AnnotateRules(HealthResult result)
        {
            var problems = result.Problems.Select(problem => WithResourceName(problem, rules)).ToImmutableArray();
            return result with
            {
                Problems = problems,
                Working = [.. rules.Values.Except(problems.Select(problem => problem.Resource ?? ""))],
            };
        }
    }

    /// <summary>Replaces the file name that the probe has reported with the PrometheusRule from which the file was rendered.</summary>
    private static HealthProblem WithResourceName(HealthProblem problem, Dictionary<string, string> rules)
    {
        var resource = rules.GetValueOrDefault(problem.Resource!);
        var subject = resource ?? $"file {HealthText.Quote(problem.Resource!)}";
        return problem with { Resource = resource, Text = $"{subject}: {problem.Text}" };
    }

    /// <summary>Maps the possible file names to each PrometheusRule. In a conflict, the shorter namespace keeps the dash.</summary>
    private static Dictionary<string, string> MapRuleFiles(PrometheusLive live)
    {
        Dictionary<string, string> rules = [];
        var names = live
            .Rendered.Selection.Where(item => item.IsIncluded)
            .Select(item => item.Name)
            .Concat(live.Confirmed?.Sources?.Keys ?? [])
            .Where(name => name.StartsWith(MonitoringKind.PrometheusRule.Name, StringComparison.Ordinal));
        foreach (var resource in names.OrderBy(name => name.IndexOf('/', StringComparison.Ordinal)))
        {
            if (resource.Split(' ', '/') is [_, var namespaceName, var name])
            {
                rules.TryAdd($"{namespaceName}-{name}.yaml", resource);
                rules.TryAdd($"{namespaceName}_{name}.yaml", resource);
            }
        }

        return rules;
    }
}
