using System.Net;
using GitOpsOperator.Domains.Alertmanager.Assembling;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Reading;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Converts the observation of an Alertmanager to the input of an alert preview.</summary>
internal sealed class LiveRoutes(IKubernetes client, KubernetesView view)
{
    /// <summary>Returns the routes that the operator would publish, or null if the manifests produce no configuration.</summary>
    public static RouteNode? ReadProposedRootRoute(AlertmanagerLive live) => ParseRootRoute(SelectProposedFiles(live.Rendered));

    /// <param name="amtoolPath">Null if the program is not installed.</param>
    public static AlertRouterState ReadRouterState(AlertmanagerLive live, string? amtoolPath, TimeProvider time) =>
        new(CreateTree(SelectProposedFiles(live.Rendered), amtoolPath, time), CreateTree(live.Confirmed, amtoolPath, time));

    /// <summary>Returns true if a Service selects the Alertmanager's pods. Helm charts create their own Services.</summary>
    /// <exception cref="KubernetesCallException">The API server refused to return the Service.</exception>
    public async Task<bool> IsSelectedByServiceAsync(
        AlertmanagerManifest manifest,
        AlertDestination destination,
        CancellationToken cancellationToken
    )
    {
        // The client library does not escape names in URLs, so an invalid name could address another object.
        if (destination.Namespace != manifest.Key.Namespace || !MetadataStyle.Object.IsValidName(destination.Service))
        {
            return false;
        }

        if (destination.Service == AlertmanagerNames.SharedService)
        {
            return true;
        }

        try
        {
            var service = await client.CoreV1.ReadNamespacedServiceAsync(
                destination.Service,
                destination.Namespace,
                cancellationToken: cancellationToken
            );
            return service.Spec?.Selector is { Count: > 0 } selector && selector.ToHashSet().IsSubsetOf(ListPodLabels(manifest));
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return false;
        }
        catch (HttpOperationException exception)
        {
            throw new KubernetesCallException($"read {destination}", exception);
        }
    }

    /// <summary>Lists the labels of the pod template. For a new Alertmanager, lists the labels that Services usually select.</summary>
    private IEnumerable<KeyValuePair<string, string>> ListPodLabels(AlertmanagerManifest manifest)
    {
        var statefulSet = view.StatefulSets.Find(manifest.Key.Namespace, AlertmanagerManifest.GetStatefulSetName(manifest.Key));
        if (statefulSet?.Spec?.Template?.Metadata?.Labels is { } templateLabels)
        {
            return templateLabels;
        }

        var manifestLabels = manifest
            .Spec["podMetadata"]["labels"]
            .Fields.Select(label => KeyValuePair.Create(label.Key, label.Value.Text ?? ""));
        return manifestLabels.Concat([new(ObjectLabels.Application, "alertmanager"), new("alertmanager", manifest.Key.Name)]);
    }

    /// <summary>If the base configuration disappears, the operator keeps the last known good one instead of the default.</summary>
    private static ConfigurationFiles? SelectProposedFiles(RenderedConfiguration rendered) =>
        rendered is { Files: not null, MissingBase: null } ? rendered.Files : rendered.Fallback ?? rendered.Files;

    private static RoutingTree? CreateTree(ConfigurationFiles? files, string? amtoolPath, TimeProvider time)
    {
        if (ParseRootRoute(files) is not { } root)
        {
            return null;
        }

        var availableFiles = files!
            .OtherFiles.Select(file => (Path: $"{ConfigurationFiles.Folder}/{file.Key}", Text: file.Value))
            .Concat(files.Templates.Select(template => (template.Path, template.Text)))
            .ToList();
        var patterns = root.TemplatePatterns.Select(text => new TemplatePattern(text)).ToList();
        var templateFiles =
            from pattern in patterns
            from file in availableFiles
            where pattern.Matches(file.Path)
            select new TemplateFile(Path.GetFileName(file.Path), file.Text);
        var hasAllFiles = patterns.TrueForAll(pattern =>
            pattern.CanMatchBelow(ConfigurationFiles.Folder) || availableFiles.Exists(file => pattern.Matches(file.Path))
        );
        return new(root, new(amtoolPath, [.. templateFiles], time) { HasAllFiles = hasAllFiles });
    }

    private static RouteNode? ParseRootRoute(ConfigurationFiles? files)
    {
        try
        {
            return files is null ? null : RouteNode.ReadRoot(ConfigParser.Parse(files.Text));
        }
        catch (InvalidDataException)
        {
            // A merged configuration can exceed the parser's size limit. Its routes are then reported as unknown.
            return null;
        }
    }
}
