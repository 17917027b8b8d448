using System.CommandLine;
using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>
/// Implements <c>explain prometheus/NAME PATH</c>, which lists the monitors and rules that a Prometheus selects and explains why the others
/// are not selected. The command does not need a cluster.
/// </summary>
internal sealed class SelectionExplainer : IManifestExplainer, IOfflineAlertSource
{
    private readonly Option<string> _promtool = new("--promtool")
    {
        Description = "Directory of promtool binaries (VERSION/promtool) for validating rules when PATH is specified",
        DefaultValueFactory = _ => new PrometheusOptions().Promtool,
    };

    public ImmutableArray<Option> Options => [_promtool];

    public AlertRuleSet ReadRules(ClusterManifest manifest) => RuleSetReader.ReadOffline((PrometheusManifest)manifest);

    public async Task<ManifestExplanation> ExplainAsync(
        ClusterManifest manifest,
        ParseResult parseResult,
        CancellationToken cancellationToken
    )
    {
        using var check = new PromtoolCheck(parseResult.GetRequiredValue(_promtool));
        var assembly = new PrometheusAssembly(check, referenced: null);
        var rendered = await assembly.RenderAsync((PrometheusManifest)manifest, shardCount: 1, live: null, cancellationToken);
        return new(string.Join('\n', SelectionExplanation.FormatLines(rendered)), rendered.Files is not null);
    }
}
