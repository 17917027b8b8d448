namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Renders the jobs in <c>additionalScrapeConfigs</c>, which use the native Prometheus format. The operator adds sharding rules and
/// otherwise leaves the jobs unchanged.
/// </summary>
internal static class AdditionalJobs
{
    private const string Rules = "relabel_configs";

    public static IEnumerable<ConfigNode> Render(RenderingContext context)
    {
        context.Job = "additionalScrapeConfigs";
        foreach (var job in ConfigReader.ReadMappings(context, "additionalScrapeConfigs", context.Input.AdditionalScrapeConfigs))
        {
            yield return context.Shards == 1 ? job : Sharded(context, job);
        }
    }

    private static ConfigMapping Sharded(RenderingContext context, ConfigMapping job)
    {
        var rules = new ConfigSequence();
        var sharded = new ConfigMapping();
        foreach (var (key, value) in job)
        {
            if (key != Rules)
            {
                sharded.Add(key, value);
            }
            else if (value is ConfigSequence own)
            {
                rules.AddRange(own);
            }
            else
            {
                context.Refuse($"{Rules} must be a list");
            }
        }

        rules.AddShardingIfMissing(context);
        sharded.Add(Rules, rules);
        return sharded;
    }
}
