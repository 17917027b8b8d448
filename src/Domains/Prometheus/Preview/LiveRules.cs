using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Converts the observation of a Prometheus to the input of an alert preview.</summary>
/// <param name="connections">See <see cref="ServerClient(TimeProvider, PodConnections)"/>.</param>
internal sealed class LiveRules(TimeProvider time, PodConnections? connections) : IDisposable
{
    private readonly ServerClient _client = new(time, connections);

    public AlertSourceState ReadSourceState(PrometheusManifest manifest, PrometheusLive live)
    {
        var (spec, proposedFiles, activeFiles) = (manifest.Prometheus.Spec, live.Rendered.Files, live.Confirmed);
        var activeSpec = activeFiles?.Settings?.Spec ?? spec;
        var selection = live.Rendered.Selection.DistinctBy(item => item.Name).ToDictionary(item => item.Name, item => item.IsIncluded);
        var proposedRules = proposedFiles is null
            ? null
            : new RuleSetReader(manifest, spec).Read(proposedFiles) with
            {
                Selection = selection,
                NeedsVersion3 = UpgradeImpact.NeedsVersion3(spec),
                LoadedResources = activeFiles?.Sources?.Keys ?? [],
            };
        AlertRuleSet ReadActiveRules() =>
            activeFiles is null ? AlertRuleSet.Empty : new RuleSetReader(manifest, activeSpec).Read(activeFiles);
        ScrapeChange? CompareJobs() =>
            activeFiles is null || proposedFiles is null ? null : new([.. activeFiles.ListJobTexts()], [.. proposedFiles.ListJobTexts()]);

        var transport = CreateTransport(manifest, live);
        var restriction = new TenantRestriction(manifest.Key, activeSpec, spec);
        return new(
            proposedRules,
            new(ReadActiveRules),
            new RuleReplayer(transport, restriction.RestrictExpression),
            new AlertTracer(transport, restriction.RestrictExpression, CompareJobs)
            {
                IsSharded = spec["shards"].WholeNumber > 1,
                ChangesShardCount = spec["shards"].WholeNumber != activeSpec["shards"].WholeNumber,
                PendingUpgrade = proposedRules is not null && UpgradeImpact.IsPending(spec, live) ? new(proposedRules, spec) : null,
                UpgradesToVersion3 = UpgradeImpact.IsPending(spec, live) && !UpgradeImpact.NeedsVersion3(activeSpec),
            }
        )
        {
            KeepsActiveRules =
                activeFiles is { Settings: not null } && activeSpec == spec && Identify(activeFiles) == Identify(proposedFiles),
        };
    }

    public void Dispose() => _client.Dispose();

    /// <summary>A Secret can add relabeling rules to the section <c>alerting</c>.</summary>
    private static string? Identify(PrometheusFiles? files) =>
        files is null
            ? null
            : string.Concat(files.Rules) + ConfigWriter.Write(ConfigReader.ReadSection(files.Shards[0].Text, "alerting") ?? []);

    private IQueryTransport CreateTransport(PrometheusManifest manifest, PrometheusLive live)
    {
        // The manifest of a pull request can name any Prometheus. Only a stored spec proves that this operator runs the Prometheus, and
        // shows which restrictions apply to its rules.
        if (live.Confirmed?.Settings?.Spec is not { } activeSpec)
        {
            return new UnavailableServer($"the operator has not applied a configuration to {manifest.Key} yet");
        }

        if (activeSpec["listenLocal"].Boolean == true)
        {
            return new UnavailableServer($"{manifest.Key} listens only on localhost (spec.listenLocal)");
        }

        if (activeSpec["replicas"].WholeNumber == 0)
        {
            return new UnavailableServer($"{manifest.Key} has no replicas");
        }

        // A shard that is retained after a scale-down has a higher index and scrapes nothing.
        var shardCount = (int)Math.Clamp(activeSpec["shards"].WholeNumber ?? 1, min: 1, max: 1000);
        var addressesByShard = Enumerable.Range(0, shardCount).Select(shardIndex => ListReadyAddresses(live, shardIndex));
        return new ShardQueries(manifest.Key, [.. addressesByShard], _client, time);
    }

    private static IEnumerable<ServerAddress> ListReadyAddresses(PrometheusLive live, int shardIndex) =>
        (live.FindShard(shardIndex)?.Replicas ?? [])
            .Where(replica => replica is { Terminating: false, Server.Ready: true })
            .Select(replica => replica.Address)
            .OfType<ServerAddress>();
}
