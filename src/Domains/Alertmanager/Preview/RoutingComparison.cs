using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Pairs each routing configuration of a checkout with its version at the base commit.</summary>
internal sealed class RoutingComparison
{
    private readonly bool _isOffline;
    private readonly CheckoutReport _filesReport;
    private readonly List<SourcePair> _sourcePairs;

    public RoutingComparison(RenderedChange checkout, bool isOffline)
    {
        var (before, after) = (RoutingFiles.ReadAll(checkout, checkout.Before), RoutingFiles.ReadAll(checkout, checkout.After));
        var allIds = before.Sources.Keys.Union(after.Sources.Keys);
        _sourcePairs = [.. allIds.Select(id => new SourcePair(before.Sources.GetValueOrDefault(id), after.Sources.GetValueOrDefault(id)))];
        _filesReport = CheckoutReport.Sum(before.Report, after.Report);
        _isOffline = isOffline;
    }

    /// <summary>The entries of <c>templates</c> in all configurations of the checkout.</summary>
    public IEnumerable<string> TemplatePatterns =>
        _sourcePairs.SelectMany(pair => RouteTargets.ListTexts(pair.Latest.Settings, "templates"));

    /// <summary>Quotes alone can make a value invalid, so any edit is validated.</summary>
    public async Task<CheckoutReport> ValidateAsync(RoutingValidation validation, CancellationToken cancellationToken)
    {
        List<CheckoutReport> reports = [_filesReport, .. _sourcePairs.Where(pair => pair.IsChanged).Select(ReportSettingChanges)];
        foreach (var pair in _sourcePairs.Where(pair => pair.After is not null && pair.After.Text != pair.Before?.Text))
        {
            reports.Add(await validation.ValidateAsync(pair.Latest, pair.Before, cancellationToken));
        }

        return CheckoutReport.Sum(reports);
    }

    /// <summary>With a server, the analysis shows which alerts lose a notification.</summary>
    private CheckoutReport ReportSettingChanges(SourcePair pair)
    {
        var changes = new NotificationChanges(new(pair.Before?.Settings ?? []), new(pair.After?.Settings ?? []));
        var unknownChanges = changes.DescribeOtherSections().Concat(_isOffline ? changes.DescribeNotifications() : []);
        return new()
        {
            ChangesRoutes = true,
            Notes = _isOffline ? [] : [.. changes.DescribeNotifications()],
            NotPreviewed = [.. unknownChanges.Select(change => new SkippedChange(pair.Latest.Location.Path, change))],
        };
    }

    /// <summary>Prefers a changed file to the server's routes, and the server's routes to an unchanged file.</summary>
    public BaseRoutes SelectBaseRoutes(RouteNode? liveRoot)
    {
        var basePairs = _sourcePairs.FindAll(pair => pair.Latest.IsBase);
        var changedPairs = basePairs.FindAll(pair => pair.IsChanged);
        if (changedPairs.FindAll(pair => pair.After is not null) is [var edited])
        {
            var note = $"the receivers follow from the changed {edited.Latest.Origin?.Name ?? $"file {edited.Latest.Location.Path}"}";
            var report = ReportSkipped(changedPairs.Where(pair => pair != edited)) with { Notes = [note] };
            return new(RouteNode.ReadRoot(edited.Before?.Settings) ?? liveRoot, RouteNode.ReadRoot(edited.Latest.Settings), report);
        }

        var unchangedRoot = liveRoot is null && basePairs is [var onlyPair] ? RouteNode.ReadRoot(onlyPair.After?.Settings) : liveRoot;
        return new(Before: unchangedRoot, After: unchangedRoot, ReportSkipped(changedPairs));
    }

    private static CheckoutReport ReportSkipped(IEnumerable<SourcePair> pairs) =>
        CheckoutReport.Sum(
            from pair in pairs
            let reason = pair.After is null
                ? "the routing configuration is removed"
                : "several routing configurations change. Preview each environment's folder separately"
            select CheckoutReport.Skip(pair.Latest.Location.Path, reason)
        );

    internal sealed record BaseRoutes(RouteNode? Before, RouteNode? After, CheckoutReport Report);

    private sealed record SourcePair(RoutingSource? Before, RoutingSource? After)
    {
        public RoutingSource Latest => After ?? Before!;

        public bool IsChanged => RouteTargets.Normalize(Before?.Settings) != RouteTargets.Normalize(After?.Settings);
    }
}
