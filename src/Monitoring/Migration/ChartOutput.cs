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
    private const string ServiceAccount = "ServiceAccount";

    private readonly ImmutableArray<ManifestKind> _kinds;
    private readonly ImmutableArray<ReleaseObject> _servers;

    public ChartOutput(ImmutableArray<ManifestKind> kinds, SourceFile file)
    {
        var text = HelmOutput.Decode(file);
        _kinds = kinds;
        _servers = HelmOutput.Parse(file.Path, text).RemoveAll(item => !item.IsServer);
        string[] kindNames = [Secret, ConfigMap, ServiceAccount, .. kinds.Where(kind => !kind.DefinesCluster).Select(kind => kind.Name)];
        var parsed = HelmOutput.ParseKinds(file.Path, text, kindNames);
        Unreadable = parsed.Unreadable;
        Objects = new(
            parsed
                .Objects.Where(HasData)
                .DistinctBy(GetReference)
                .ToDictionary(GetReference, IReadOnlyDictionary<string, string> (item) => ReadData(item)),
            [.. parsed.Objects.Where(IsSelectable).Select(CreateResource)]
        )
        {
            ServiceAccounts =
            [
                .. from item in parsed.Objects
                where item["kind"].Text == ServiceAccount
                select $"{GetNamespace(item)}/{item["metadata"]["name"].Text}",
            ],
        };
    }

    public ProposedObjects Objects { get; }

    public ImmutableArray<SourceLocation> Unreadable { get; }

    public DesiredState AddRenderedSpec(ClusterManifest manifest)
    {
        if (!manifest.AwaitsSpec)
        {
            return new([manifest], []);
        }

        var key = manifest.Key;
        var kind = _kinds.First(candidate => candidate.Domain == key.Domain);
        if (_servers.FirstOrDefault(item => (item.Kind, item.Namespace, item.Name) == (kind.Name, key.Namespace, key.Name)) is { } server)
        {
            return ObjectSpec.ReadFollowed(kind, manifest, server.SpecJson).ToDesiredState();
        }

        var message =
            $"the chart's output has no {kind.Name} {key.Namespace}/{key.Name}. "
            + "Run helm template with the name, namespace and values of each release that the folder follows";
        return new([], [new(FindingSeverity.Error, manifest.Location, "spec", message, ManifestRules.MissingField.Id, key)]);
    }

    private static bool HasData(SpecNode item) => item["apiVersion"].Text == "v1" && item["kind"].Text is Secret or ConfigMap;

    private bool IsSelectable(SpecNode item) =>
        _kinds.Any(kind => kind.Name == item["kind"].Text && kind.ApiVersion == item["apiVersion"].Text);

    /// <summary>Helm installs an object without a namespace in the release's namespace, which its output does not state.</summary>
    private string GetNamespace(SpecNode item) =>
        item["metadata"]["namespace"].NonEmptyText ?? _servers.FirstOrDefault()?.Namespace ?? "default";

    private ReferencedObject GetReference(SpecNode item) =>
        new(item["kind"].Text == Secret, GetNamespace(item), item["metadata"]["name"].Text ?? "");

    private CustomObject CreateResource(SpecNode item) =>
        new()
        {
            Kind = item["kind"].Text!,
            Metadata = new()
            {
                Name = item["metadata"]["name"].Text ?? "",
                NamespaceProperty = GetNamespace(item),
                Labels = ReadTexts(item["metadata"]["labels"]),
            },
            Spec = item["spec"].IsMapping ? JsonNode.Parse(item["spec"].ToString())!.AsObject() : null,
        };

    private Dictionary<string, string> ReadData(SpecNode item)
    {
        var reference = GetReference(item);
        if (!reference.IsSecret)
        {
            return ReadTexts(item["data"]);
        }

        var entries = ReadTexts(item["stringData"]);
        foreach (var (key, encoded) in ReadTexts(item["data"]))
        {
            if (!Base64.IsValid(encoded))
            {
                throw new CommandException(
                    $"invalid Base64 in key {DisplayText.Quote(key)} of the chart's Secret {DisplayText.Quote(reference.Name)}. "
                        + "Encode the value, or move it to stringData"
                );
            }

            entries.TryAdd(key, Encoding.UTF8.GetString(Convert.FromBase64String(encoded)));
        }

        return entries;
    }

    private static Dictionary<string, string> ReadTexts(SpecNode mapping) =>
        mapping.Fields.ToDictionary(entry => entry.Key, entry => entry.Value.ScalarText ?? "");
}
