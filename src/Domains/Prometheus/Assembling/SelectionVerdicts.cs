using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Records whether each monitor and rule is included in the files of a Prometheus, and why.</summary>
/// <param name="atWork">The last known good files, or null if no files have been loaded yet.</param>
internal sealed class SelectionVerdicts(PrometheusDocument document, SelectionCandidates candidates, PrometheusFiles? atWork)
{
    private const string Unreadable = "the manifest is invalid or unreadable. See the validation errors";

    private readonly List<SelectedObject> _objects = [];

    public ImmutableArray<SelectedObject> All => [.. _objects];

    /// <summary>Messages for the authors of the resources that are skipped or that keep their last known good version.</summary>
    public IEnumerable<string> Notes => _objects.Select(item => item.LeftOut?.Message).OfType<string>();

    /// <summary>
    /// The path in Git of each included resource. If the manifest of a resource is unreadable, the previously recorded path is used.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Sources
    {
        get
        {
            var paths = candidates.Objects.ToDictionary(
                item => RecoveredResources.NameOf(item.Key),
                item => candidates.IsOfCluster(item) ? "" : item.Location.Path
            );
            return _objects
                .Where(item => item.IsIn)
                .Select(item =>
                    KeyValuePair.Create(item.Name, paths.GetValueOrDefault(item.Name) ?? atWork?.Sources?.GetValueOrDefault(item.Name))
                )
                .Where(source => source.Value is not null)
                .DistinctBy(source => source.Key)
                .ToImmutableSortedDictionary(source => source.Key, source => source.Value!, StringComparer.Ordinal);
        }
    }

    /// <param name="rules">The validation results for the PrometheusRules.</param>
    public void Judge(MonitoringDocument item, SelectionResult verdict, ValidatedRuleFiles rules) =>
        _objects.Add(Evaluate(item, verdict, rules));

    private SelectedObject Evaluate(MonitoringDocument item, SelectionResult verdict, ValidatedRuleFiles rules)
    {
        var name = $"{item.Kind} {item.Key.Namespace}/{item.Key.Name}";
        var place = candidates.GetLocation(item);
        if (!verdict.IsSelected)
        {
            return new(name, place, false, verdict.Reason);
        }

        if (rules.Faults.TryGetValue(item, out var found))
        {
            return found.IsKept ? AsItWas(name, place, found.Fault) : LeftOut(new(name, place, false, ""), found.Fault);
        }

        return document.BrokenObjects.Contains(item.Key) ? AsItWas(name, place, Unreadable) : new(name, place, true, verdict.Reason);
    }

    /// <summary>Records resources that remain in the configuration although their manifests are unreadable.</summary>
    /// <param name="names">The resource names, in the format <c>Kind namespace/name</c>.</param>
    public void KeepUnread(IEnumerable<string> names) =>
        _objects.AddRange(names.Select(name => AsItWas(name, atWork?.Sources?.GetValueOrDefault(name) ?? "in Git", Unreadable)));

    /// <param name="reasons">The reason that each resource keeps its last known good version, keyed by name.</param>
    public void Keep(IEnumerable<KeyValuePair<string, string>> reasons) =>
        Change(reasons, (item, reason) => AsItWas(item.Name, item.Place, reason));

    /// <param name="reasons">The reason that each resource is skipped, keyed by name.</param>
    public void LeaveOut(IEnumerable<KeyValuePair<string, string>> reasons) => Change(reasons, LeftOut);

    private void Change(IEnumerable<KeyValuePair<string, string>> reasons, Func<SelectedObject, string, SelectedObject> change)
    {
        var all = reasons.ToDictionary();
        for (var index = 0; index < _objects.Count && all.Count > 0; index++)
        {
            if (all.TryGetValue(_objects[index].Name, out var reason))
            {
                _objects[index] = change(_objects[index], reason);
            }
        }
    }

    private static SelectedObject AsItWas(string name, string place, string fault) =>
        new(name, place, true, $"using the last known good version: {fault}") { Fault = fault };

    private static SelectedObject LeftOut(SelectedObject item, string fault) => item with { IsIn = false, Reason = fault, Fault = fault };
}
