namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

/// <summary>
/// Renders the jobs in <c>additionalScrapeConfigs</c>, which use the native Prometheus format. The operator adds sharding rules and
/// otherwise leaves the jobs unchanged.
/// </summary>
internal static class AdditionalJobs
{
    private const string RelabelKey = "relabel_configs";

    public static IEnumerable<ConfigNode> Render(RenderingContext context)
    {
        context.CurrentJobName = "additionalScrapeConfigs";
        foreach (var job in FragmentReader.ReadMappings(context, "additionalScrapeConfigs", context.Input.AdditionalScrapeConfigs))
        {
            yield return context.ShardCount == 1 ? job : WithShardingRules(context, job);
        }
    }

    private static ConfigMapping WithShardingRules(RenderingContext context, ConfigMapping job)
    {
        var rules = new ConfigSequence();
        var shardedJob = new ConfigMapping();
        foreach (var (key, value) in job)
        {
            if (key != RelabelKey)
            {
                shardedJob.Add(key, value);
            }
            else if (value is ConfigSequence userRules)
            {
                rules.AddRange(userRules);
            }
            else
            {
                context.AddError($"{RelabelKey} must be a list");
            }
        }

        rules.AddShardingIfMissing(context);
        shardedJob.Add(RelabelKey, rules);
        return shardedJob;
    }
}
