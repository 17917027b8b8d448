namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// Recognizes a target that may stand for several containers. Prometheus merges the targets of a pod if relabeling gives them the same
/// address and labels, and reports only the discovered labels of the last one.
/// </summary>
internal static class MergedContainers
{
    private const string Prefix = "__meta_kubernetes_pod_container_";
    private const string InitLabel = Prefix + "init";

    /// <summary>A pod with an init container also has a regular one.</summary>
    public static LiveTarget PreferRegularContainer(LiveTarget target, ScrapeJob job)
    {
        var hidesRegularContainer = target.Discovered.Find(InitLabel) == "true" && MayBeMerged(target, job);
        return hidesRegularContainer ? target with { Discovered = target.Discovered.With(InitLabel, "false") } : target;
    }

    /// <summary>Returns true if the job would turn any other container of the pod into the same target.</summary>
    public static bool MayBeMerged(LiveTarget target, ScrapeJob job)
    {
        static string Identify(AlertLabels? labels) =>
            ScrapeJob.GetUrl(labels) + labels?.Without([.. labels.KnownValues.Keys.Where(InternalLabels.Contains)]).ToKey();

        var labels = target.Discovered;
        var containerLabels = labels.KnownValues.Keys.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).ToList();
        var sibling = labels.Without(containerLabels).With("__address__", $"{labels.Find("__meta_kubernetes_pod_ip")}:1");
        return containerLabels.Count > 0 && Identify(job.Relabel(sibling)) == Identify(job.Relabel(labels));
    }

    public static bool ReadsContainerLabels(ScrapeJob job) => job.Text.Contains(Prefix, StringComparison.Ordinal);
}
