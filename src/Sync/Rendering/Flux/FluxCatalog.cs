namespace GitOpsOperator.Sync.Rendering.Flux;

/// <summary>
/// Collects the GitRepositories, ConfigMaps and Secrets that Flux Kustomizations refer to. Flux reads these objects from the Kubernetes
/// cluster, but the operator must find them in Git. An object may be defined in a folder that has not been rendered yet. The operator
/// therefore renders the repository in several passes, and each pass uses the objects that the previous pass found.
/// </summary>
/// <param name="previousCatalog">The catalog from the previous rendering pass, or null in the first pass.</param>
internal sealed class FluxCatalog(FluxCatalog? previousCatalog)
{
    private readonly Dictionary<(string Kind, string Name), List<DeliveryManifest>> _manifests = [];
    private readonly List<Func<bool>> _lookupChecks = [];

    /// <summary>True if a lookup has missed a definition that this pass found later, for example in a sibling Kustomization.</summary>
    public bool HasOutdatedLookups => _lookupChecks.Exists(isOutdated => isOutdated());

    /// <summary>The names of the ConfigMaps and Secrets that were looked up.</summary>
    public HashSet<string> VariableSourceNames { get; } = new(StringComparer.Ordinal);

    public void Add(DeliveryManifest manifest)
    {
        var key = (manifest.Kind, manifest.Name);
        _manifests.TryAdd(key, []);
        _manifests[key].Add(manifest);
    }

    /// <summary>Returns every manifest that defines the given object. A manifest without a namespace matches any namespace.</summary>
    public List<DeliveryManifest> FindDefinitionsAndRecordLookup(string kind, string @namespace, string name, DeliveryManifest user)
    {
        if (kind is "ConfigMap" or "Secret")
        {
            VariableSourceNames.Add(name);
        }

        var definitions = previousCatalog?.FindInThisPass(kind, @namespace, name) is { Count: > 0 } manifests
            ? manifests
            : FindInThisPass(kind, @namespace, name);
        _lookupChecks.Add(() => FindInThisPass(kind, @namespace, name).Count > definitions.Count);
        return [.. definitions.GroupBy(user.MeasureCloseness).MaxBy(group => group.Key)?.ToList() ?? []];
    }

    private List<DeliveryManifest> FindInThisPass(string kind, string @namespace, string name) =>
        _manifests
            .GetValueOrDefault((kind, name), [])
            .FindAll(manifest => manifest.Namespace == @namespace || manifest.Namespace == "" || @namespace == "");
}
