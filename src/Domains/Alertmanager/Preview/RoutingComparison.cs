using GitOpsOperator.Preview.Checkouts;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Pairs each routing configuration of a checkout with its version at the base commit.</summary>
internal sealed class RoutingComparison
{
    private readonly CheckoutComparison _checkout;
    private readonly CheckoutReport _report;
    private readonly List<SourcePair> _sourcePairs;

    public RoutingComparison(CheckoutComparison checkout, CheckoutReport report)
    {
        _checkout = checkout;
        _report = report;
        var oldSourcesById = RoutingFiles.ReadAll(checkout, checkout.Before, report);
        var newSourcesById = RoutingFiles.ReadAll(checkout, checkout.After, report);
        var allIds = oldSourcesById.Keys.Union(newSourcesById.Keys);
        _sourcePairs = [.. allIds.Select(id => new SourcePair(oldSourcesById.GetValueOrDefault(id), newSourcesById.GetValueOrDefault(id)))];
    }

    /// <summary>The entries of <c>templates</c> in all configurations of the checkout.</summary>
    public IEnumerable<string> TemplatePatterns =>
        _sourcePairs.SelectMany(pair => RouteTargets.ListTexts(pair.Latest.Settings, "templates"));

    public async Task ReportAndValidateChangesAsync(RoutingValidation validation, CancellationToken cancellationToken)
    {
        ReportSettingChanges();
        await ValidateEditedSourcesAsync(validation, cancellationToken);
    }

    private void ReportSettingChanges()
    {
        foreach (var pair in _sourcePairs.Where(pair => pair.IsChanged))
        {
            _report.ChangesRoutes = true;
            var oldSettings = new NotificationSettings(pair.Before?.Settings ?? []);
            var newSettings = new NotificationSettings(pair.After?.Settings ?? []);
            var changes = new NotificationChanges(oldSettings, newSettings);

            // With a server, the analysis shows which alerts lose a notification.
            _report.Notes.AddRange(_checkout.IsOffline ? [] : changes.DescribeNotifications());
            var unknownChanges = changes.DescribeOtherSections().Concat(_checkout.IsOffline ? changes.DescribeNotifications() : []);
            _report.NotPreviewed.UnionWith(unknownChanges.Select(change => (pair.Latest.Location.Path, change)));
        }
    }

    /// <summary>Quotes alone can make a value invalid, so any edit is validated.</summary>
    private async Task ValidateEditedSourcesAsync(RoutingValidation validation, CancellationToken cancellationToken)
    {
        foreach (var (oldSource, newSource) in _sourcePairs)
        {
            if (newSource is not null && newSource.Text != oldSource?.Text)
            {
                await validation.ValidateAsync(newSource, oldSource, cancellationToken);
            }
        }
    }

    /// <summary>Prefers a changed file to the server's routes, and the server's routes to an unchanged file.</summary>
    public BaseRoutes SelectBaseRoutesAndAddNotes(RouteNode? liveRoot)
    {
        var basePairs = _sourcePairs.FindAll(pair => pair.Latest.IsBase);
        var changedPairs = basePairs.FindAll(pair => pair.IsChanged);
        var editedPairs = changedPairs.FindAll(pair => pair.After is not null);
        if (editedPairs is [var editedPair])
        {
            ReportAsNotPreviewed(changedPairs.Where(pair => pair != editedPair));
            var sourceName = editedPair.Latest.Origin?.Name ?? $"file {editedPair.Latest.Location.Path}";
            _report.Notes.Add($"the receivers follow from the changed {sourceName}");
            var oldRoot = RouteNode.ReadRoot(editedPair.Before?.Settings) ?? liveRoot;
            return new(oldRoot, RouteNode.ReadRoot(editedPair.Latest.Settings));
        }

        ReportAsNotPreviewed(changedPairs);
        var unchangedRoot = liveRoot is null && basePairs is [var onlyPair] ? RouteNode.ReadRoot(onlyPair.After?.Settings) : liveRoot;
        return new(Before: unchangedRoot, After: unchangedRoot);
    }

    private void ReportAsNotPreviewed(IEnumerable<SourcePair> skippedPairs)
    {
        foreach (var pair in skippedPairs)
        {
            var reason = pair.After is null
                ? "the routing configuration is removed"
                : "several routing configurations change. Preview each environment's folder separately";
            _report.NotPreviewed.Add((pair.Latest.Location.Path, reason));
        }
    }

    internal sealed record BaseRoutes(RouteNode? Before, RouteNode? After);

    private sealed record SourcePair(RoutingSource? Before, RoutingSource? After)
    {
        public RoutingSource Latest => After ?? Before!;

        public bool IsChanged => RouteTargets.Normalize(Before?.Settings) != RouteTargets.Normalize(After?.Settings);
    }
}
