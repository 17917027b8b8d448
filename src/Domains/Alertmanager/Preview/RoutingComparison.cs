using System.IO.Enumeration;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Pairs each routing configuration of a checkout with its version at the base commit.</summary>
internal sealed class RoutingComparison
{
    private readonly CheckoutComparison _checkout;
    private readonly List<Finding> _syntaxErrors = [];
    private readonly List<SourcePair> _sourcePairs;

    public RoutingComparison(CheckoutComparison checkout)
    {
        _checkout = checkout;
        var oldSourcesById = RoutingFiles.ReadAll(checkout.Before, errors: []);
        var newSourcesById = RoutingFiles.ReadAll(checkout.After, _syntaxErrors);
        var allIds = oldSourcesById.Keys.Union(newSourcesById.Keys);
        _sourcePairs = [.. allIds.Select(id => new SourcePair(oldSourcesById.GetValueOrDefault(id), newSourcesById.GetValueOrDefault(id)))];
    }

    public async Task ReportAndValidateChangesAsync(RoutingValidation validation, CancellationToken cancellationToken)
    {
        _checkout.Findings.AddRange(_syntaxErrors.Where(error => _checkout.IsChanged(error.Location.Path)));
        foreach (var pair in _sourcePairs.Where(pair => pair.IsChanged))
        {
            _checkout.ChangesRoutes = true;
            var oldSettings = new NotificationSettings(pair.Before?.Settings ?? []);
            var newSettings = new NotificationSettings(pair.After?.Settings ?? []);
            foreach (var change in new NotificationChanges(oldSettings, newSettings).Describe())
            {
                _checkout.AddNotPreviewed(pair.Latest.Location.Path, change);
            }
        }

        foreach (var path in _checkout.ChangedPaths.Where(IsTemplateFile))
        {
            _checkout.AddNotPreviewed(path, "a notification template changes. Test it with amtool template render");
        }

        // Quotes alone can make a value invalid, so any edit is validated.
        foreach (var pair in _sourcePairs.Where(pair => pair.After is not null && pair.After.Text != pair.Before?.Text))
        {
            await validation.ValidateAsync(pair.After!, pair.Before, cancellationToken);
        }
    }

    /// <summary>Prefers a changed file to the server's routes, and the server's routes to an unchanged file.</summary>
    public BaseRoutes SelectBaseRoutesAndAddNotes(RouteNode? liveRoot)
    {
        var basePairs = _sourcePairs.FindAll(pair => pair.Latest.IsBase);
        var changedPairs = basePairs.FindAll(pair => pair.IsChanged);
        var editedPairs = changedPairs.FindAll(pair => pair.After is not null);
        var selectedPair = editedPairs.Count == 1 ? editedPairs[0] : null;
        foreach (var skippedPair in changedPairs.Where(pair => pair != selectedPair))
        {
            var reason = skippedPair.After is null
                ? "the routing configuration is removed"
                : "several routing configurations change. Preview each environment's folder separately";
            _checkout.AddNotPreviewed(skippedPair.Latest.Location.Path, reason);
        }

        if (selectedPair is not null)
        {
            _checkout.Notes.Add($"the receivers follow from the changed file {selectedPair.Latest.Location.Path}");
            var oldRoot = RouteNode.ReadRoot(selectedPair.Before?.Settings) ?? liveRoot;
            return new(oldRoot, RouteNode.ReadRoot(selectedPair.Latest.Settings));
        }

        if (liveRoot is null && basePairs is [var onlyPair])
        {
            var fileRoot = RouteNode.ReadRoot(onlyPair.After?.Settings);
            return new(Before: fileRoot, After: fileRoot);
        }

        return new(Before: liveRoot, After: liveRoot);
    }

    private bool IsTemplateFile(string path)
    {
        var definesTemplates = _checkout.ListVersions(path).Any(file => file.Text.Contains("define \"", StringComparison.Ordinal));
        if (!definesTemplates)
        {
            return false;
        }

        var fileName = Path.GetFileName(path);
        var templateGlobs = _sourcePairs
            .SelectMany(pair => pair.Latest.Settings["templates"] as ConfigSequence ?? [])
            .OfType<ConfigScalar>();
        return templateGlobs.Any(glob => FileSystemName.MatchesSimpleExpression(Path.GetFileName(glob.Text), fileName));
    }

    internal sealed record BaseRoutes(RouteNode? Before, RouteNode? After);

    private sealed record SourcePair(RoutingSource? Before, RoutingSource? After)
    {
        public RoutingSource Latest => After ?? Before!;

        public bool IsChanged => NotificationSettings.Normalize(Before?.Settings) != NotificationSettings.Normalize(After?.Settings);
    }
}
