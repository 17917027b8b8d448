using System.Text.Json;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Domains.Etcd.Migration;

internal static class NativeManifestWriter
{
    private static readonly ISerializer Yaml = new SerializerBuilder()
        .WithQuotingNecessaryStrings(quoteYaml1_1Strings: true)
        .WithIndentedSequences()
        .DisableAliases()
        .Build();

    public static string Write(EtcdClusterManifest manifest)
    {
        var kind = new EtcdClusterKind();
        var metadata = new Dictionary<string, object> { ["name"] = manifest.Key.Name, ["namespace"] = manifest.Key.Namespace };
        if (!manifest.Labels.IsEmpty)
        {
            metadata["labels"] = manifest.Labels;
        }

        if (!manifest.Annotations.IsEmpty)
        {
            metadata["annotations"] = manifest.Annotations;
        }

        using var specJson = JsonDocument.Parse(EtcdSpecFields.Write(manifest.Spec));
        var document = new Dictionary<string, object?>
        {
            ["apiVersion"] = kind.ApiVersion,
            ["kind"] = kind.Name,
            ["metadata"] = metadata,
            ["spec"] = ToPlainObject(specJson.RootElement),
        };
        return "---\n" + Yaml.Serialize(document);
    }

    private static object? ToPlainObject(JsonElement element) =>
        element.ValueKind switch
        {
            JsonValueKind.Object => element.EnumerateObject().ToDictionary(field => field.Name, field => ToPlainObject(field.Value)),
            JsonValueKind.Array => element.EnumerateArray().Select(ToPlainObject).ToList(),
            JsonValueKind.String => element.GetString(),
            JsonValueKind.Number => element.TryGetInt64(out var number) ? number : element.GetDouble(),
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };
}
