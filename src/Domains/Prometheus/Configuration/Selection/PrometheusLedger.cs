using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <param name="confirmed">The last known good files, or null if no files have been loaded yet.</param>
internal sealed class PrometheusLedger(ClusterKey prometheus, PrometheusFiles? confirmed, IncompleteResources incomplete)
    : ResourceLedger(prometheus, incomplete)
{
    private readonly LoadedRuleFiles _ruleFiles = new(confirmed, (confirmed?.Sources?.Keys ?? []).Select(ParseName).Where(IsRule));

    /// <summary>The value of <see cref="PrometheusFiles.Sources"/> for the included resources.</summary>
    public ImmutableSortedDictionary<string, string> Sources =>
        ListResources(ResourceForm.Current, ResourceForm.LastKnownGood)
            .Where(resource => resource.Path is not null)
            .ToImmutableSortedDictionary(resource => resource.Name, resource => resource.Path!, StringComparer.Ordinal);

    private ImmutableDictionary<string, KeptMonitor> Monitors => LastKnownGoodMonitors.FromFiles(confirmed);

    public static bool IsRule(Candidate resource) => resource.Kind == MonitoringKind.PrometheusRule.Name;

    public void SelectResources(PrometheusManifest document, ISelectableObjects? cluster)
    {
        if (cluster is { WatchesObjects: false } && document.SelectsFromCluster == true)
        {
            AddWarnings([
                $"{PrometheusManifest.ObjectsFromAnnotation} requests monitors and rules from the Kubernetes cluster, but the "
                    + "operator is not configured to watch them. Enable prometheus.objectsFromCluster",
            ]);
        }

        var kinds = MonitorSelection.ListKinds(document.Prometheus).ToDictionary(kind => kind.Domain, kind => kind.Name);
        var selectors = kinds.Values.ToDictionary(kind => kind, kind => MonitorSelection.CreateSelector(document.Prometheus, kind));
        var sources = new CandidateSources(document, cluster)
        {
            GitManifests = document.Objects,
            InvalidKeys = document.BrokenObjects,
            Unread = document.Unread,
            ListLoaded = () => MapLoadedPaths(document),
            FindKind = key => kinds.GetValueOrDefault(key.Domain),
            IncludesCluster = document.SelectsFromCluster != false,
        };
        AddCandidates(
            sources,
            WithoutGuessedDuplicates([.. sources.CollectCandidates()]),
            selectors.Values,
            (candidate, namespaceLabels) =>
                candidate.Manifest is MonitoringManifest manifest
                    ? MonitorSelection.Evaluate(document.Prometheus, manifest, namespaceLabels)
                    : selectors[candidate.Kind].Evaluate(candidate.Key.Namespace, candidate.Labels!, namespaceLabels)
        );
    }

    /// <summary>Removes the skipped monitors from an input, and replaces the rejected monitors with their last known good jobs.</summary>
    public RenderingInput Apply(RenderingInput input) =>
        input
            .WithoutMonitors(ListResources(ResourceForm.Skipped).Select(resource => resource.Name))
            .WithLastKnownGood(
                ListResources(ResourceForm.LastKnownGood).Where(resource => !IsRule(resource)).Select(resource => Monitors[resource.Name])
            );

    public string? FindRuleFile(Candidate rule) => _ruleFiles.FindText(rule.Key);

    protected override bool HasLastKnownGood(Candidate resource) =>
        IsRule(resource) ? FindRuleFile(resource) is not null : Monitors.ContainsKey(resource.Name);

    private Dictionary<ClusterKey, string?> MapLoadedPaths(PrometheusManifest manifest)
    {
        var loadedPaths = Monitors.Keys.ToDictionary(ParseName, string? (_) => null);
        foreach (var (name, path) in confirmed?.Sources ?? ImmutableSortedDictionary<string, string>.Empty)
        {
            loadedPaths[ParseName(name)] = path;
        }

        foreach (var rule in _ruleFiles.GuessUnlisted(manifest.BrokenObjects.Where(IsRule), manifest.Key.Namespace))
        {
            loadedPaths[rule] = null;
        }

        return loadedPaths;
    }

    private static ClusterKey ParseName(string name)
    {
        var parts = name.Split(' ', '/');
        return new(MonitoringKind.All.First(kind => kind.Name == parts[0]).Domain, parts[1], parts[2]);
    }

    private static bool IsRule(ClusterKey key) => key.Domain == MonitoringKind.PrometheusRule.Domain;

    private IEnumerable<Candidate> WithoutGuessedDuplicates(Candidate[] candidates)
    {
        var rulesWithPath = candidates.Where(item => IsRule(item) && item.Path is not null);
        var files = rulesWithPath.Select(rule => _ruleFiles.GetFileName(rule.Key)).ToHashSet();
        bool IsGuessedDuplicate(Candidate item) => IsRule(item) && item.Path is null && files.Contains(_ruleFiles.GetFileName(item.Key));
        return candidates.Where(item => !IsGuessedDuplicate(item));
    }
}
