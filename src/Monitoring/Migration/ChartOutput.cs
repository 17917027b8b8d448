using System.Buffers.Text;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Upstream;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>The objects that Helm has rendered, which take the place of the objects in Kubernetes before an upgrade.</summary>
public sealed class ChartOutput : IChartOutput
{
    private const string Secret = "Secret";
    private const string ConfigMap = "ConfigMap";

    private readonly ImmutableArray<ManifestKind> _kinds;
    private readonly ImmutableArray<ReleaseObject> _servers;

    public ChartOutput(ImmutableArray<ManifestKind> kinds, SourceFile file)
    {
        var text = HelmOutput.Decode(file);
        _kinds = kinds;
        _servers = HelmOutput.Parse(file.Path, text).RemoveAll(resource => !resource.IsServer);
        string[] kindNames = [Secret, ConfigMap, .. kinds.Where(kind => !kind.DefinesCluster).Select(kind => kind.Name)];
        var parsedOutput = HelmOutput.ParseKinds(file.Path, text, kindNames);
        Unreadable = parsedOutput.Unreadable;
        var dataByReference = parsedOutput
            .Objects.Where(IsSecretOrConfigMap)
            .DistinctBy(GetReference)
            .ToDictionary(GetReference, IReadOnlyDictionary<string, string> (resource) => ReadData(resource));
        var selectableResources = parsedOutput.Objects.Where(IsSelectable).Select(CreateResource);
        Objects = new(dataByReference, [.. selectableResources]);
        Objects = Objects.With(Prerequisite.Read(text).Select(item => item.WithDefaultNamespace(_servers.FirstOrDefault()?.Namespace)));
    }

    public ProposedObjects Objects { get; }

    public ImmutableArray<SourceLocation> Unreadable { get; }

    public DesiredState ReadStateWithRenderedSpec(ClusterManifest manifest)
    {
        if (!manifest.AwaitsSpec)
        {
            return new([manifest], []);
        }

        var key = manifest.Key;
        var kind = _kinds.First(candidate => candidate.Domain == key.Domain);
        var renderedServer = _servers.FirstOrDefault(server =>
            server.Kind == kind.Name && server.Namespace == key.Namespace && server.Name == key.Name
        );
        if (renderedServer is not null)
        {
            return ObjectSpec.ReadFollowed(kind, manifest, renderedServer.SpecJson).ToDesiredState();
        }

        var message =
            $"the chart's output has no {kind.Name} {key.Namespace}/{key.Name}. "
            + "Run helm template with the name, namespace and values of each release that the folder follows";
        return new([], [new(FindingSeverity.Error, manifest.Location, "spec", message, ManifestRules.MissingField.Id, key)]);
    }

    private static bool IsSecretOrConfigMap(SpecNode resource) =>
        resource["apiVersion"].Text == "v1" && resource["kind"].Text is Secret or ConfigMap;

    private bool IsSelectable(SpecNode resource) =>
        _kinds.Any(kind => kind.Name == resource["kind"].Text && kind.ApiVersion == resource["apiVersion"].Text);

    /// <summary>Helm installs an object without a namespace in the release's namespace, which its output does not state.</summary>
    private string GetNamespace(SpecNode resource) =>
        resource["metadata"]["namespace"].NonEmptyText ?? _servers.FirstOrDefault()?.Namespace ?? "default";

    private ReferencedObject GetReference(SpecNode resource) =>
        new(resource["kind"].Text == Secret, GetNamespace(resource), resource["metadata"]["name"].Text ?? "");

    private CustomObject CreateResource(SpecNode resource) =>
        new()
        {
            Kind = resource["kind"].Text!,
            Metadata = new()
            {
                Name = resource["metadata"]["name"].Text ?? "",
                NamespaceProperty = GetNamespace(resource),
                Labels = ReadStringMap(resource["metadata"]["labels"]),
            },
            Spec = resource["spec"].IsMapping ? JsonNode.Parse(resource["spec"].ToString())!.AsObject() : null,
        };

    private Dictionary<string, string> ReadData(SpecNode resource)
    {
        var reference = GetReference(resource);
        if (!reference.IsSecret)
        {
            return ReadStringMap(resource["data"]);
        }

        var entries = ReadStringMap(resource["stringData"]);
        foreach (var (key, base64Value) in ReadStringMap(resource["data"]))
        {
            if (!Base64.IsValid(base64Value))
            {
                throw new CommandException(
                    $"invalid Base64 in key {DisplayText.Quote(key)} of the chart's Secret {DisplayText.Quote(reference.Name)}. "
                        + "Encode the value, or move it to stringData"
                );
            }

            entries.TryAdd(key, Encoding.UTF8.GetString(Convert.FromBase64String(base64Value)));
        }

        return entries;
    }

    private static Dictionary<string, string> ReadStringMap(SpecNode mapping) =>
        mapping.Fields.ToDictionary(entry => entry.Key, entry => entry.Value.ScalarText ?? "");
}
