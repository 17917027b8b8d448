using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the changes of a release that can affect alerts, but whose effect the stored samples cannot show.</summary>
public static class ChartNotes
{
    private const int MaxNameLength = 150;

    private static readonly string[] MonitorKinds = ["ServiceMonitor", "PodMonitor", "Probe", "ScrapeConfig"];
    private static readonly string[] ServerKinds = ["Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler"];
    private static readonly string[] WorkloadKinds = ["Deployment", "StatefulSet", "DaemonSet"];
    private static readonly string[] ExporterImages = ["exporter", "kube-state-metrics"];
    private static readonly string[] AccessKinds = ["Service", "ServiceAccount", "RoleBinding", "ClusterRoleBinding"];

    /// <summary>The fields of a server, apart from its selectors, that decide how rules are evaluated and where alerts go.</summary>
    private static readonly string[] AlertingFields = (
        "externalLabels scrapeInterval evaluationInterval ruleQueryOffset enforcedNamespaceLabel excludedFromEnforcement "
        + "alerting configSecret additionalAlertRelabelConfigs additionalAlertManagerConfigs alertmanagerConfiguration "
        + "alertmanagerConfigMatcherStrategy"
    ).Split(' ');

    /// <param name="includesSettings">False if a plan already accounts for the changed settings of servers.</param>
    /// <param name="includesMonitors">False if a plan already follows the changed monitors to the alerts.</param>
    /// <param name="maxLength">Objects share a sentence only up to this length.</param>
    /// <returns>Unescaped sentences without periods. The list is empty unless both versions were rendered.</returns>
    public static ImmutableArray<string> List(
        ReleaseChange release,
        bool includesSettings = true,
        bool includesMonitors = true,
        int maxLength = 1500
    )
    {
        if (release is not { Before.Objects: var oldObjects, After.Objects: var newObjects })
        {
            return [];
        }

        var exportsMetrics = oldObjects.Concat(newObjects).Any(item => IsMonitor(item) || IsMonitoringKind(item, ["PrometheusRule"]));
        var hasServers = newObjects.Any(item => IsMonitoringKind(item, ServerKinds));
        var relevantObjects = oldObjects.Where(item =>
            IsMonitor(item)
            || IsMonitoringKind(item, ServerKinds)
            || (exportsMetrics && WorkloadKinds.Contains(item.Kind))
            || (hasServers && AccessKinds.Contains(item.Kind))
        );
        var newObjectsByKey = newObjects.ToLookup(item => item.Key);
        var brokenLinks = ServiceLinks
            .ListBroken(release.Before, release.After)
            .Select(link =>
                $"{Shorten($"{link.Monitor}")} can lose targets, because it selects no Service with the port {Shorten(link.Port)}"
            );
        ChartObject? FindSuccessor(ChartObject item) => newObjectsByKey[item.Key].FirstOrDefault();
        var losses = oldObjects
            .Where(item => includesMonitors || !IsMonitor(item))
            .SelectMany(item => DescribeLostSeries(item, FindSuccessor(item), exportsMetrics));
        var changes = relevantObjects.SelectMany(item => DescribeChanges(item, FindSuccessor(item), includesSettings));
        var groupedChanges =
            from note in losses.Concat(changes).Distinct()
            group note.Subject by note.Effect into subjectsWithEffect
            let maxSubjects = (maxLength - subjectsWithEffect.Key.Length) / subjectsWithEffect.Max(subject => subject.Length + ", ".Length)
            from subjects in subjectsWithEffect.Chunk(Math.Max(1, maxSubjects))
            select string.Join(", ", subjects) + subjectsWithEffect.Key;
        return [.. brokenLinks.Union(groupedChanges)];
    }

    private static IEnumerable<ObjectNote> DescribeLostSeries(ChartObject before, ChartObject? after, bool exportsMetrics)
    {
        var losses = after switch
        {
            null => [],
            _ when IsMonitor(before) => MetricLosses.ListForMonitor(before.Root["spec"], after.Root["spec"]),
            _ => MetricLosses.ListForExporter(
                ListContainers(before).Where(item => exportsMetrics || IsExporter(item)),
                ListContainers(after)
            ),
        };
        var details = DisplayText.EscapeAndShorten(string.Join(", ", losses), 2 * MaxNameLength);
        return details is "" ? [] : [new($"{Shorten($"{before}")} ({details})", " can lose series that existing alerts need")];
    }

    private static bool IsExporter(SpecNode container) =>
        ExporterImages.Any(name => container["image"].Text?.Contains(name, StringComparison.Ordinal) == true);

    private static IEnumerable<SpecNode> ListContainers(ChartObject item) =>
        WorkloadKinds.Contains(item.Kind) ? item.Root["spec"]["template"]["spec"]["containers"].Items : [];

    private static bool IsMonitor(ChartObject item) => IsMonitoringKind(item, MonitorKinds);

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

        var versionChanges =
            from oldVersion in ListVersions(before)
            join newVersion in ListVersions(after) on oldVersion.Component equals newVersion.Component
            where oldVersion.Version != newVersion.Version
            select Shorten($"{oldVersion.Component} {oldVersion.Version} → {newVersion.Version}");
        if (string.Join(", ", versionChanges) is { Length: > 0 } versions)
        {
            yield return new($"{name} ({versions})", ": a new version can change metrics or behavior");
        }

        if (
            includesSettings
            && ServerKinds.Contains(before.Kind)
            && ListChangedSettings(before.Root["spec"], after.Root["spec"]) is [_, ..] settings
        )
        {
            yield return new($"{name} changes {Shorten(string.Join(", ", settings))}", ", which the replay does not apply");
        }
    }

    private static List<string> ListChangedSettings(SpecNode before, SpecNode after)
    {
        static bool IsSelector(string field) => field.EndsWith("Selector", StringComparison.Ordinal) && field != "nodeSelector";

        var fields = before.Fields.Concat(after.Fields).Select(field => field.Key).Distinct();
        return [.. fields.Where(field => (AlertingFields.Contains(field) || IsSelector(field)) && before[field] != after[field])];
    }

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
