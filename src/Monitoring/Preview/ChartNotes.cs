using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the changes of a release that can affect alerts, but whose effect the stored samples cannot show.</summary>
public static class ChartNotes
{
    private const int MaxNameLength = 150;
    private const int MaxLength = 280;

    private static readonly string[] MonitorKinds = ["ServiceMonitor", "PodMonitor", "Probe", "ScrapeConfig"];
    private static readonly string[] ServerKinds = ["Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler"];
    private static readonly string[] WorkloadKinds = ["Deployment", "StatefulSet", "DaemonSet"];
    private static readonly string[] ExporterImages = ["exporter", "kube-state-metrics"];
    private static readonly string[] AccessKinds = ["Service", "ServiceAccount", "RoleBinding", "ClusterRoleBinding"];

    private static readonly string[] SelectorFields =
    [
        "ruleSelector",
        "ruleNamespaceSelector",
        "serviceMonitorSelector",
        "podMonitorSelector",
    ];

    /// <summary>The fields of a server that decide which routes it loads, or which samples the rules of a remote server get.</summary>
    private static readonly string[] UncomparedFields = (
        "configSecret alertmanagerConfiguration alertmanagerConfigMatcherStrategy alertmanagerConfigSelector "
        + "alertmanagerConfigNamespaceSelector remoteWrite"
    ).Split(' ');

    /// <summary>Lists the changes that a reviewer must check.</summary>
    /// <param name="includesSettings">False if a plan already accounts for the changed settings of servers.</param>
    /// <returns>Unescaped sentences without periods. The list is empty unless both versions were rendered.</returns>
    public static ImmutableArray<string> List(ReleaseChange release, bool includesSettings = true)
    {
        if (release is not { Before.Objects: var oldObjects, After.Objects: var newObjects })
        {
            return [];
        }

        var hasServers = newObjects.Any(IsServer);
        var exportsMetrics = newObjects.Any(item => IsMonitoringKind(item, [.. MonitorKinds, "PrometheusRule"]));
        var relevantObjects = oldObjects.Where(item =>
            IsServer(item) || (exportsMetrics && WorkloadKinds.Contains(item.Kind)) || (hasServers && AccessKinds.Contains(item.Kind))
        );
        var newObjectsByKey = newObjects.ToLookup(item => item.Key);
        var brokenLinks = ServiceLinks.ListBroken(release.Before, release.After);
        ChartObject? FindSuccessor(ChartObject item) => newObjectsByKey[item.Key].FirstOrDefault();
        var losses = oldObjects.SelectMany(item => DescribeLostSeries(item, FindSuccessor(item), exportsMetrics));
        var changes = relevantObjects.SelectMany(item => DescribeChanges(item, FindSuccessor(item), includesSettings));
        return [.. brokenLinks.Union(Group(losses.Concat(changes)))];
    }

    /// <summary>Lists the new versions in a release that has servers or rules, starting with the servers. They need no action.</summary>
    public static IEnumerable<string> ListNewVersions(ReleaseChange release)
    {
        var newObjects = release.After?.Objects ?? [];
        var isRelevant = newObjects.Any(item => IsServer(item) || IsMonitoringKind(item, ["PrometheusRule"]));
        var notes =
            from before in isRelevant ? release.Before?.Objects ?? [] : []
            join after in newObjects on before.Key equals after.Key
            orderby IsServer(before) descending
            from change in CompareVersions(before, after)
            select new ObjectNote(Shorten($"{change.Component} {change.Before} → {change.After}"), Effect: "");
        return Group(notes).Select(versions => $"new versions: {versions}");
    }

    /// <summary>Objects share a sentence only up to a length that no output cuts off.</summary>
    private static IEnumerable<string> Group(IEnumerable<ObjectNote> notes) =>
        from note in notes.Distinct()
        group note.Subject by note.Effect into subjectsWithEffect
        let maxSubjects = (MaxLength - subjectsWithEffect.Key.Length) / subjectsWithEffect.Max(subject => subject.Length + ", ".Length)
        from subjects in subjectsWithEffect.Chunk(Math.Max(1, maxSubjects))
        select string.Join(", ", subjects) + subjectsWithEffect.Key;

    private static IEnumerable<ObjectNote> DescribeLostSeries(ChartObject before, ChartObject? after, bool exportsMetrics)
    {
        var exporters = ListContainers(before).Where(item => exportsMetrics || IsExporter(item));
        var losses = after is null ? [] : MetricLosses.ListForExporter(exporters, ListContainers(after));
        var details = DisplayText.EscapeAndShorten(string.Join(", ", losses), 2 * MaxNameLength);
        return details is "" ? [] : [new($"{Shorten($"{before}")} ({details})", " can lose series that existing alerts need")];
    }

    private static bool IsExporter(SpecNode container) =>
        ExporterImages.Any(name => container["image"].Text?.Contains(name, StringComparison.Ordinal) == true);

    private static IEnumerable<SpecNode> ListContainers(ChartObject item) =>
        WorkloadKinds.Contains(item.Kind) ? item.Root["spec"]["template"]["spec"]["containers"].Items : [];

    private static bool IsServer(ChartObject item) => IsMonitoringKind(item, ServerKinds);

    private static bool HasNoReplicas(ChartObject server) => server.Root["spec"]["replicas"].ScalarText is "0";

    private static bool IsMonitoringKind(ChartObject item, string[] kinds) =>
        kinds.Contains(item.Kind) && item.ApiVersion.StartsWith("monitoring.coreos.com/", StringComparison.Ordinal);

    private static IEnumerable<ObjectNote> DescribeChanges(ChartObject before, ChartObject? after, bool includesSettings)
    {
        var name = Shorten($"{before}");
        if (after is null)
        {
            var effect =
                ServerKinds.Contains(before.Kind) ? ", so the alerts of each removed server stop"
                : AccessKinds.Contains(before.Kind) ? ". Check that no server needs that access to scrape targets or deliver alerts"
                : ", so the alerts that read those metrics can stop firing";
            yield return new($"{name} is removed", effect);
            yield break;
        }

        if (IsServer(before) && !HasNoReplicas(before) && HasNoReplicas(after))
        {
            yield return new($"{name} is scaled to zero", ", so the alerts of each stopped server stop");
        }

        foreach (var (component, oldVersion, newVersion) in IsServer(before) ? CompareVersions(before, after) : [])
        {
            if (oldVersion.TrimStart('v').Split('.')[0] != newVersion.TrimStart('v').Split('.')[0])
            {
                yield return new(Shorten($"{component} {oldVersion} → {newVersion}"), " is a major upgrade. Read its migration guide");
            }
        }

        string[] uncomparedFields = before.Kind is "Prometheus" ? UncomparedFields : [.. UncomparedFields, .. SelectorFields];
        var settings = Array.FindAll(uncomparedFields, field => before.Root["spec"][field] != after.Root["spec"][field]);
        if (includesSettings && settings.Length > 0)
        {
            yield return new($"{name} changes {Shorten(string.Join(", ", settings))}", ", which the preview does not apply");
        }
    }

    private static IEnumerable<(string Component, string Before, string After)> CompareVersions(ChartObject before, ChartObject after) =>
        from oldVersion in ListVersions(before)
        join newVersion in ListVersions(after) on oldVersion.Component equals newVersion.Component
        where oldVersion.Version != newVersion.Version
        select (oldVersion.Component, oldVersion.Version, newVersion.Version);

    private static IEnumerable<ComponentVersion> ListVersions(ChartObject item)
    {
        var spec = item.Root["spec"];
        if (!ServerKinds.Contains(item.Kind))
        {
            return ListContainers(item).Select(container => new ComponentVersion(container["name"].Text ?? "", ReadVersion(container)));
        }

        return [new(item.Kind, ReadVersion(spec)), new("Thanos sidecar", ReadVersion(spec["thanos"]))];
    }

    /// <summary>The image decides what runs. Its registry does not matter, and its digest matters only if it has no tag.</summary>
    private static string ReadVersion(SpecNode settings)
    {
        var imageName = (settings["image"].Text ?? "").Split('/')[^1];
        var tagOrDigest = imageName.Split(':').ElementAtOrDefault(1)?.Split('@')[0];
        return tagOrDigest ?? settings["version"].ScalarText ?? "(not set)";
    }

    private static string Shorten(string text) => DisplayText.EscapeAndShorten(text, MaxNameLength);

    private sealed record ComponentVersion(string Component, string Version);

    /// <param name="Effect">The end of the sentence. Notes with the same effect share one sentence.</param>
    private sealed record ObjectNote(string Subject, string Effect);
}
