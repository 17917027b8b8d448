namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>
/// Predicts what a job's new metric relabeling does to a stored series. That series has already passed the old rules, so the removed
/// rules are undone, the added ones are applied, and a kept rule runs again only if its labels have changed.
/// </summary>
internal sealed class MetricRelabeling
{
    private readonly ScrapeJob _after;
    private readonly RelabelRule[] _oldRules;
    private readonly RelabelRule[] _newRules;
    private readonly RelabelRule[] _added;
    private readonly RelabelRule[] _removed;

    /// <summary>True if a rule needs labels that the stored series no longer have, or if its effect cannot be undone.</summary>
    private readonly bool _isUnpredictable;

    public MetricRelabeling(ScrapeJob before, ScrapeJob after)
    {
        var hasSameRules = after.HasSameField(before, "metric_relabel_configs");
        _after = after;
        (_oldRules, _newRules) = hasSameRules ? ([], []) : (before.MetricRules, after.MetricRules);
        _added = [.. _newRules.ExceptBy(_oldRules.Select(rule => rule.Text), rule => rule.Text)];
        _removed = [.. _oldRules.ExceptBy(_newRules.Select(rule => rule.Text), rule => rule.Text)];
        var keptRules = _newRules.Except(_added).ToList();
        var isReordered = !keptRules.Select(rule => rule.Text).SequenceEqual(_oldRules.Except(_removed).Select(rule => rule.Text));
        _isUnpredictable =
            (isReordered && keptRules.Exists(rule => !rule.IsFilter))
            || _removed.Any(rule => rule is { IsFilter: false, SetsTargetLabel: false, Action: "labelmap" or "replace" })
            || keptRules.Exists(rule => DependsOnAny(rule, _removed))
            || _added.Any(rule => DependsOnAny(rule, _newRules.SkipWhile(other => other != rule).Intersect(keptRules)));
    }

    public bool AddsFilter => _added.Any(rule => rule.IsFilter);

    public bool MayAddSeries => _removed.Length > 0 || RewritesLabels;

    public bool RewritesLabels => _isUnpredictable || _added.Concat(_removed).Any(rule => !rule.IsFilter);

    public IEnumerable<string> FilteredLabels => _added.SelectMany(rule => rule.SourceLabels.Add(rule.TargetLabel)).Except([""]);

    public bool DropsByName(string metric) =>
        _added.Any(rule => rule is { Action: "drop", SourceLabels: [Selector.NameLabel] } && Drops(rule, metric));

    public bool RejectsName(string metric) =>
        _added.Any(rule => rule is { IsFilter: true, SourceLabels: [Selector.NameLabel] } && Drops(rule, metric));

    /// <param name="metric">Null for any metric.</param>
    public bool MayAffect(string? metric) =>
        RewritesLabels || _added.Any(rule => metric is null || rule.SourceLabels is not [Selector.NameLabel] || Drops(rule, metric));

    /// <param name="labels">The stored labels, with those of the new target in place of the old target's.</param>
    /// <returns>The new labels or null, and the reason for any difference.</returns>
    public (AlertLabels? Labels, LossCause? Cause) Apply(StoredSeries stored, AlertLabels labels, AlertLabels targetLabels)
    {
        var metric = stored.Labels.Find(Selector.NameLabel);
        var (result, certainty) = (labels, Certainty.Certain);
        if (_isUnpredictable)
        {
            return (null, new(Certainty.Possible, $"{_after.Title} changes metric relabeling that reads rewritten labels"));
        }

        foreach (var rule in _removed.Where(rule => rule.SetsTargetLabel && stored.Labels.Find(rule.TargetLabel) != ""))
        {
            var hasLostInput = DependsOnAny(rule, _oldRules.SkipWhile(other => other != rule));
            var hasSetLabel =
                rule.Apply(stored.Labels.Without([rule.TargetLabel]))!.Find(rule.TargetLabel) == stored.Labels.Find(rule.TargetLabel);
            result = hasLostInput || hasSetLabel ? result.CopyFrom(targetLabels, rule.TargetLabel) : result;
            certainty = hasLostInput ? Certainty.Possible : certainty;
        }

        foreach (var rule in _after.MetricRules)
        {
            var lacksInput = stored.IsAssumed && rule.SourceLabels.Any(name => result.Find(name) == "");
            var applies =
                !lacksInput
                && (
                    _added.Contains(rule)
                    || ListDifferences(stored.Labels, result).Any(name => rule.MayWrite(name) || rule.SourceLabels.Contains(name))
                );
            if ((applies ? rule.Apply(result) : result) is not { } relabeled)
            {
                var subject = rule.SourceLabels is [Selector.NameLabel] ? metric : $"some series of {metric}";
                return (null, new(certainty, $"{_after.Title} drops {subject}"));
            }

            result = relabeled;
        }

        return (result, DescribeDifference(stored.Labels, result, _after.Title) is { } change ? new(certainty, change) : null);
    }

    /// <summary>Returns null if the labels are equal. An added label comes last, because it is the least likely to matter.</summary>
    public static string? DescribeDifference(AlertLabels before, AlertLabels after, string title) =>
        ListDifferences(before, after)
            .OrderBy(name => before.Find(name) == "")
            .ThenBy(name => name, StringComparer.Ordinal)
            .FirstOrDefault() switch
        {
            null => null,
            Selector.NameLabel => $"{title} renames {before.Find(Selector.NameLabel)}",
            var name when before.Find(name) == "" => $"{title} adds the label \"{name}\"",
            var name => $"{title} {(after.Find(name) == "" ? "removes" : "changes")} the label \"{name}\"",
        };

    private static IEnumerable<string> ListDifferences(AlertLabels before, AlertLabels after) =>
        before == after ? [] : before.KnownValues.Keys.Union(after.KnownValues.Keys).Where(name => before.Find(name) != after.Find(name));

    private static bool Drops(RelabelRule rule, string metric) => rule.Apply(AlertLabels.None.With(Selector.NameLabel, metric)) is null;

    private static bool DependsOnAny(RelabelRule reader, IEnumerable<RelabelRule> writers) =>
        writers.Any(writer => reader.SourceLabels.Any(writer.MayWrite));
}
