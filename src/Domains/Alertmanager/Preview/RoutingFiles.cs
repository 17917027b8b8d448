using System.Buffers.Text;
using System.Text;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Preview;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Finds Alertmanager's own configuration in a checkout: in a plain file, or in a Secret or ConfigMap.</summary>
internal static class RoutingFiles
{
    /// <summary>Prefers a changed file to the server's routes, and the server's routes to an unchanged file.</summary>
    public static (RouteNode? Before, RouteNode? After) SelectBase(CheckoutComparison checkout, RouteNode? live)
    {
        var before = ReadAll(checkout.Before, []);
        var errors = new List<Finding>();
        var after = ReadAll(checkout.After, errors);
        checkout.Findings.AddRange(errors.Where(error => checkout.IsChanged(error.Location.Path)));
        var changedPaths = before.Keys.Union(after.Keys).Where(checkout.IsChanged).ToList();
        if (changedPaths.FindAll(after.ContainsKey) is [var path] && after[path] is { } proposed)
        {
            ReportUncompared(changedPaths.Except([path]));
            checkout.Notes.Add($"the receivers follow from the changed file {path}");
            return (before.GetValueOrDefault(path) ?? live, proposed);
        }

        ReportUncompared(changedPaths);
        var routes = live ?? (after.Count == 1 ? after.Values.Single() : null);
        return (routes, routes);

        void ReportUncompared(IEnumerable<string> paths) =>
            checkout.UncheckedChanges.AddRange(
                paths.Select(file =>
                    $"the routes in {file} were not compared. The preview needs exactly one changed, valid Alertmanager configuration"
                )
            );
    }

    /// <returns>The routes by path. The value is null for a file that seems to have routes in another form, such as Helm values.</returns>
    private static Dictionary<string, RouteNode?> ReadAll(CheckoutVersion version, List<Finding> errors)
    {
        var routes = new Dictionary<string, RouteNode?>();
        foreach (var (path, text) in version.Texts)
        {
            var hasRoutes = Mentions("receivers") && Mentions("route") && !Mentions("kind: AlertmanagerConfig");
            if (hasRoutes || Mentions("alertmanager.yaml:") || Mentions("alertmanager.yml:"))
            {
                var configuration = FindConfiguration(text);
                routes[path] = RouteNode.ReadRoot(configuration);
                errors.AddRange(FindUndefinedReceivers(configuration).Select(name => CreateError(path, text, name)));
            }

            bool Mentions(string word) => text.Contains(word, StringComparison.Ordinal);
        }

        return routes;
    }

    private static ConfigNode? FindConfiguration(string text)
    {
        try
        {
            var documents = DocumentSplitter.Split(text).Select(part => ConfigParser.Parse(part.Text)).OfType<ConfigMapping>().ToList();
            var embedded =
                from document in documents
                from entry in new[] { document["stringData"], document["data"] }.OfType<ConfigMapping>().SelectMany(data => data)
                where entry.Key is "alertmanager.yaml" or "alertmanager.yml"
                let value = (entry.Value as ConfigScalar)?.Text ?? ""
                select ConfigParser.Parse(Base64.IsValid(value) ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : value);
            return embedded.Concat(documents).Where(node => RouteNode.ReadRoot(node) is not null).ToList() is [var root] ? root : null;
        }
        catch (InvalidDataException)
        {
            // The caller reports the file as not compared.
            return null;
        }
    }

    private static IEnumerable<string> FindUndefinedReceivers(ConfigNode? configuration)
    {
        var receivers = (configuration as ConfigMapping)?["receivers"] as ConfigSequence ?? [];
        var names = receivers.OfType<ConfigMapping>().Select(receiver => (receiver["name"] as ConfigScalar)?.Text).ToHashSet();
        return (RouteNode.ReadRoot(configuration)?.All ?? [])
            .Select(route => route.Receiver.Name)
            .Where(name => !names.Contains(name))
            .Distinct();
    }

    private static Finding CreateError(string path, string text, string receiver)
    {
        var line = Array.FindIndex(text.Split('\n'), candidate => candidate.Contains(receiver, StringComparison.Ordinal)) + 1;
        var message = $"undefined receiver {DisplayText.Quote(receiver)}. Correct the name, or add it to receivers";
        return new(
            FindingSeverity.Error,
            new(path, Math.Max(line, 1), 1),
            "route",
            message,
            AlertmanagerValidationRules.RefusedByAlertmanager.Id
        );
    }
}
