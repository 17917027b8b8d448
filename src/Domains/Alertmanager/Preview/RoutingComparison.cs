using System.IO.Enumeration;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Pairs each routing configuration of a checkout with its version at the base commit.</summary>
internal sealed class RoutingComparison
{
    private readonly CheckoutComparison _checkout;
    private readonly List<Finding> _syntaxErrors = [];
    private readonly List<SourcePair> _pairs;

    public RoutingComparison(CheckoutComparison checkout)
    {
        _checkout = checkout;
        var before = RoutingFiles.ReadAll(checkout.Before, []);
        var after = RoutingFiles.ReadAll(checkout.After, _syntaxErrors);
        _pairs = [.. before.Keys.Union(after.Keys).Select(id => new SourcePair(before.GetValueOrDefault(id), after.GetValueOrDefault(id)))];
    }

    public async Task ReportAsync(RoutingValidation validation, CancellationToken cancellationToken)
    {
        _checkout.Findings.AddRange(_syntaxErrors.Where(error => _checkout.IsChanged(error.Location.Path)));
        foreach (var pair in _pairs.Where(pair => pair.IsChanged))
        {
            _checkout.ChangesRoutes = true;
            foreach (var change in new NotificationChanges(new(pair.Before?.Settings ?? []), new(pair.After?.Settings ?? [])).Describe())
            {
                _checkout.AddNotPreviewed(pair.Latest.Location.Path, change);
            }
        }

        foreach (var path in _checkout.ChangedPaths.Where(IsTemplateFile))
        {
            _checkout.AddNotPreviewed(path, "a notification template changes. Test it with amtool template render");
        }

        // Quotes alone can make a value invalid, so any edit is validated.
        foreach (var pair in _pairs.Where(pair => pair.After is not null && pair.After.Text != pair.Before?.Text))
        {
            await validation.ValidateAsync(pair.After!, pair.Before, cancellationToken);
        }
    }

    /// <summary>Prefers a changed file to the server's routes, and the server's routes to an unchanged file.</summary>
    public (RouteNode? Before, RouteNode? After) SelectBase(RouteNode? live)
    {
        var bases = _pairs.FindAll(pair => pair.Latest.IsBase);
        var changed = bases.FindAll(pair => pair.IsChanged);
        var selected = changed.FindAll(pair => pair.After is not null) is [var only] ? only : null;
        foreach (var pair in changed.Where(pair => pair != selected))
        {
            var reason = pair.After is null
                ? "the routing configuration is removed"
                : "several routing configurations change. Preview each environment's folder separately";
            _checkout.AddNotPreviewed(pair.Latest.Location.Path, reason);
        }

        if (selected is not null)
        {
            _checkout.Notes.Add($"the receivers follow from the changed file {selected.Latest.Location.Path}");
            return (RouteNode.ReadRoot(selected.Before?.Settings) ?? live, RouteNode.ReadRoot(selected.Latest.Settings));
        }

        var routes = live ?? (bases is [var unchanged] ? RouteNode.ReadRoot(unchanged.After?.Settings) : null);
        return (routes, routes);
    }

    private bool IsTemplateFile(string path) =>
        _checkout.ListVersions(path).Any(file => file.Text.Contains("define \"", StringComparison.Ordinal))
        && _pairs
            .SelectMany(pair => (pair.Latest.Settings["templates"] as ConfigSequence ?? []).OfType<ConfigScalar>())
            .Any(pattern => FileSystemName.MatchesSimpleExpression(Path.GetFileName(pattern.Text), Path.GetFileName(path)));

    private sealed record SourcePair(RoutingSource? Before, RoutingSource? After)
    {
        public RoutingSource Latest => After ?? Before!;

        public bool IsChanged => NotificationSettings.Normalize(Before?.Settings) != NotificationSettings.Normalize(After?.Settings);
    }
}
