using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

/// <summary>Records which form of each monitor and rule one rendering uses, and why.</summary>
/// <param name="confirmedFiles">The last known good files, or null if no files have been loaded yet.</param>
internal sealed class PrometheusLedger(ClusterKey prometheus, PrometheusFiles? confirmedFiles, IncompleteResources incomplete)
    : ResourceLedger(prometheus, incomplete)
{
    private readonly LoadedRuleFiles _ruleFiles = new(
        confirmedFiles,
        (confirmedFiles?.Sources?.Keys ?? []).Select(ParseResourceKey).Where(IsRule)
    );

    /// <summary>The value of <see cref="PrometheusFiles.Sources"/> for the included resources.</summary>
    public ImmutableSortedDictionary<string, string> Sources =>
        ListResources(ResourceForm.Current, ResourceForm.LastKnownGood)
            .Where(resource => resource.Path is not null)
            .ToImmutableSortedDictionary(resource => resource.Name, resource => resource.Path!, StringComparer.Ordinal);

    private ImmutableDictionary<string, KeptMonitor> LastKnownGoodMonitorsByName => LastKnownGoodMonitors.FromFiles(confirmedFiles);

    public static bool IsRule(Candidate resource) => resource.Kind == MonitoringKind.PrometheusRule.Name;

    public void SelectResources(PrometheusManifest manifest, ISelectableObjects? clusterObjects)
    {
        var requestsClusterObjects = manifest.SelectsFromCluster == true;
        if (requestsClusterObjects && clusterObjects is { WatchesObjects: false })
        {
            AddWarnings([
                $"{PrometheusManifest.ObjectsFromAnnotation} requests monitors and rules from the Kubernetes cluster, but the "
                    + "operator is not configured to watch them. Enable prometheus.objectsFromCluster",
            ]);
        }

        var kindByDomain = MonitorSelection.ListKinds(manifest.Prometheus).ToDictionary(kind => kind.Domain, kind => kind.Name);
        var selectorByKind = kindByDomain.Values.ToDictionary(
            kind => kind,
            kind => MonitorSelection.CreateSelector(manifest.Prometheus, kind)
        );
        var sources = new CandidateSources(manifest, clusterObjects)
        {
            GitManifests = manifest.Objects,
            InvalidKeys = manifest.BrokenObjects,
            Unread = manifest.Unread,
            GetLoadedPathsByKey = () => MapLoadedResourcesToPaths(manifest),
            FindKind = key => kindByDomain.GetValueOrDefault(key.Domain),
            IncludesCluster = manifest.SelectsFromCluster ?? true,
        };
        var candidates = WithoutGuessedDuplicates([.. sources.CollectCandidates()]);
        AddCandidates(sources, candidates, selectorByKind.Values, EvaluateSelection);

        SelectionResult EvaluateSelection(Candidate labeledCandidate, IReadOnlyDictionary<string, string>? namespaceLabels)
        {
            if (labeledCandidate.Manifest is MonitoringManifest candidateManifest)
            {
                return MonitorSelection.Evaluate(manifest.Prometheus, candidateManifest, namespaceLabels);
            }

            var selector = selectorByKind[labeledCandidate.Kind];
            return selector.Evaluate(labeledCandidate.Key.Namespace, labeledCandidate.Labels!, namespaceLabels);
        }
    }

    /// <summary>Removes the skipped monitors from an input, and replaces the rejected monitors with their last known good jobs.</summary>
    public RenderingInput WithUsableMonitors(RenderingInput input)
    {
        var skippedNames = ListResources(ResourceForm.Skipped).Select(resource => resource.Name);
        var lastKnownGoodMonitors = ListResources(ResourceForm.LastKnownGood)
            .Where(resource => !IsRule(resource))
            .Select(resource => LastKnownGoodMonitorsByName[resource.Name]);
        return input.WithoutMonitors(skippedNames).WithLastKnownGood(lastKnownGoodMonitors);
    }

    public string? FindRuleFile(Candidate rule) => _ruleFiles.FindText(rule.Key);

    protected override bool HasLastKnownGood(Candidate resource) =>
        IsRule(resource) ? FindRuleFile(resource) is not null : LastKnownGoodMonitorsByName.ContainsKey(resource.Name);

    private Dictionary<ClusterKey, string?> MapLoadedResourcesToPaths(PrometheusManifest manifest)
    {
        var pathByResource = LastKnownGoodMonitorsByName.Keys.ToDictionary(ParseResourceKey, string? (_) => null);
        foreach (var (name, path) in confirmedFiles?.Sources ?? ImmutableSortedDictionary<string, string>.Empty)
        {
            pathByResource[ParseResourceKey(name)] = path;
        }

        foreach (var rule in _ruleFiles.GuessUnlistedRules(manifest.BrokenObjects.Where(IsRule), manifest.Key.Namespace))
        {
            pathByResource[rule] = null;
        }

        return pathByResource;
    }

    private static ClusterKey ParseResourceKey(string fullName)
    {
        var parts = fullName.Split(' ', '/');
        var (kindName, namespaceName, resourceName) = (parts[0], parts[1], parts[2]);
        var domain = MonitoringKind.All.First(kind => kind.Name == kindName).Domain;
        return new ClusterKey(domain, namespaceName, resourceName);
    }

    private static bool IsRule(ClusterKey key) => key.Domain == MonitoringKind.PrometheusRule.Domain;

    private IEnumerable<Candidate> WithoutGuessedDuplicates(Candidate[] candidates)
    {
        var rulesWithPath = candidates.Where(candidate => IsRule(candidate) && candidate.Path is not null);
        var takenFileNames = rulesWithPath.Select(rule => _ruleFiles.GetFileName(rule.Key)).ToHashSet();
        return candidates.Where(candidate => !IsGuessedDuplicate(candidate, takenFileNames));
    }

    private bool IsGuessedDuplicate(Candidate candidate, HashSet<string> takenFileNames)
    {
        var isGuessedRule = IsRule(candidate) && candidate.Path is null;
        return isGuessedRule && takenFileNames.Contains(_ruleFiles.GetFileName(candidate.Key));
    }
}
