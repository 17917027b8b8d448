using GitOpsOperator.Monitoring.Upstream;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>The servers that Helm has rendered, which take the place of the objects in Kubernetes before an upgrade.</summary>
public sealed class ChartOutput
{
    private readonly ImmutableArray<DocumentKind> _kinds;
    private readonly ImmutableArray<ReleaseObject> _objects;

    public ChartOutput(ImmutableArray<DocumentKind> kinds, SourceFile file)
        : this(kinds, HelmOutput.Parse(file.Path, HelmOutput.Decode(file))) { }

    internal ChartOutput(ImmutableArray<DocumentKind> kinds, ImmutableArray<ReleaseObject> objects) =>
        (_kinds, _objects) = (kinds, objects);

    /// <summary>Adds the rendered spec to a manifest that awaits one. Other manifests are returned unchanged.</summary>
    public DesiredState AddRenderedSpec(ClusterDocument manifest)
    {
        if (!manifest.AwaitsSpec)
        {
            return new([manifest], []);
        }

        var key = manifest.Key;
        var kind = _kinds.First(candidate => candidate.Domain == key.Domain);
        var identity = (kind.Name, key.Namespace, key.Name);
        if (_objects.FirstOrDefault(item => item.IsServer && (item.Kind, item.Namespace, item.Name) == identity) is { } server)
        {
            var spec = ObjectSpec.Read(kind, manifest, server.Spec.Exists ? server.Spec.ToString() : null);
            return new(spec.Manifest is null ? [] : [spec.Manifest], spec.Findings);
        }

        var message =
            $"the chart's output has no {kind.Name} {key.Namespace}/{key.Name}. "
            + "Run helm template with the name, namespace and values of each release that the folder follows";
        return new([], [new(FindingSeverity.Error, manifest.Location, "spec", message, DocumentRules.MissingField.Id, key)]);
    }
}
