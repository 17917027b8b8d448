namespace GitOpsOperator.Domains.Prometheus.Configuration.Sections;

/// <summary>
/// Renders the <c>storage</c> section. The section includes the retention if the Prometheus version reads retention from the configuration.
/// Older versions read retention from command-line flags.
/// </summary>
internal static class StorageSection
{
    private const string DefaultRetention = "24h";

    public static void AddTo(ConfigMapping configuration, RenderingContext context)
    {
        context.CurrentJobName = "storage";
        var spec = context.Spec;
        var storage = new ConfigMapping();
        if (spec["exemplars"]["maxSize"] is { Exists: true } maxExemplars && context.IsSupportedOrWarn(VersionGates.Storage.Exemplars))
        {
            storage.Add("exemplars", new ConfigMapping { { "max_exemplars", CopiedFields.Copy(maxExemplars) } });
        }

        var tsdb = RenderTsdb(context, spec["tsdb"]);
        if (!context.Input.IsAgent && VersionGates.Storage.Retention.Supports(context.Version))
        {
            tsdb.Add("retention", RenderRetention(spec));
        }

        if (tsdb.Count > 0)
        {
            storage.Add("tsdb", tsdb);
        }

        if (storage.Count > 0 && context.IsSupportedOrWarn(VersionGates.Storage.Section))
        {
            configuration.Add("storage", storage);
        }
    }

    private static ConfigMapping RenderTsdb(RenderingContext context, SpecNode settings)
    {
        var tsdb = new ConfigMapping();
        var gate = context.Input.IsAgent ? VersionGates.Storage.OutOfOrderTimeWindowOfAgents : VersionGates.Storage.OutOfOrderTimeWindow;
        tsdb.Copy(context, gate, settings["outOfOrderTimeWindow"]);
        if (
            settings["staleSeriesCompactionThreshold"].Quantity is { } threshold
            && context.IsSupportedOrWarn(VersionGates.Storage.StaleSeriesCompaction)
        )
        {
            tsdb.Add(VersionGates.Storage.StaleSeriesCompaction.Name, threshold);
        }

        if (settings["chunkEncoding"]["floats"].Text is { } floatEncoding)
        {
            AddChunkEncoding(tsdb, context, floatEncoding);
        }

        return tsdb;
    }

    private static void AddChunkEncoding(ConfigMapping tsdb, RenderingContext context, string floatEncoding)
    {
        if (floatEncoding == "Xor" && context.Spec["enableFeatures"].Texts.Contains("st-storage"))
        {
            context.AddError(
                "the st-storage feature requires start timestamps, which the Xor chunk encoding does not store. "
                    + "Remove one of these settings"
            );
        }

        if (context.IsSupportedOrWarn(VersionGates.Storage.ChunkEncoding))
        {
            tsdb.Add(VersionGates.Storage.ChunkEncoding.Name, new ConfigMapping { { "floats", CopiedFields.ToLower(floatEncoding) } });
        }
    }

    private static ConfigMapping RenderRetention(SpecNode spec)
    {
        var time = spec["retention"].NonEmptyText;
        var size = spec["retentionSize"].NonEmptyText;
        var percentage = spec["retentionPercentage"].Quantity ?? 0;
        var retention = new ConfigMapping();
        var hasSpaceLimit = size is not null || percentage > 0;
        if (time is not null || !hasSpaceLimit)
        {
            retention.Add("time", time ?? DefaultRetention);
        }

        if (size is not null)
        {
            retention.Add("size", size);
        }

        if (percentage > 0)
        {
            retention.Add("percentage", percentage);
        }

        return retention;
    }
}
