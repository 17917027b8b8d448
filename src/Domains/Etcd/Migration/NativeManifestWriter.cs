using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Spec;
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
        foreach (var (name, pairs) in new[] { ("labels", manifest.Labels), ("annotations", manifest.Annotations) })
        {
            if (!pairs.IsEmpty)
            {
                metadata[name] = pairs;
            }
        }

        using var spec = JsonDocument.Parse(EtcdSpecFields.Write(manifest.Spec));
        return "---\n"
            + Yaml.Serialize(
                new Dictionary<string, object?>
                {
                    ["apiVersion"] = kind.ApiVersion,
                    ["kind"] = kind.Name,
                    ["metadata"] = metadata,
                    ["spec"] = ToPlainObject(spec.RootElement),
                }
            );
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
