using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Reads the test cases of prometheus-operator. <c>NAME.input.json</c> contains the manifests, and <c>NAME.expected.yml</c> contains the
/// configuration that prometheus-operator renders. The cases are not stored in the repository. They are read from <c>GOLDEN_DIR</c>, or
/// from <c>shared/golden</c> beside or above the checkout.
/// </summary>
internal static class UpstreamCase
{
    /// <summary>The folder with the cases of prometheus-operator 0.87.1, or null if the folder is missing.</summary>
    public static string? Folder => CaseFolder.Find("golden", "GOLDEN_DIR");

    /// <summary>
    /// The folder with the cases of prometheus-operator 0.93.0, or null if the folder is missing. These cases cover later Prometheus
    /// releases and more fields.
    /// </summary>
    public static string? LaterFolder => CaseFolder.Find("golden-0.93", "GOLDEN_LATER_DIR");

    public static RenderingInput Read(string file)
    {
        using var document = JsonDocument.Parse(File.ReadAllBytes(file));
        var root = document.RootElement;
        var prometheus = root.GetProperty("prometheus");
        var options = root.GetProperty("options");
        return new()
        {
            Namespace = Metadata(prometheus, "namespace"),
            Name = Metadata(prometheus, "name"),
            Spec = GetSpec(prometheus, options),
            Version = PrometheusVersion.Parse(options.GetProperty("version").GetString()!),
            ServiceMonitors = Objects(root, "serviceMonitors"),
            PodMonitors = Objects(root, "podMonitors"),
            Probes = Objects(root, "probes"),
            ScrapeConfigs = Objects(root, "scrapeConfigs"),
            Values = Values(root),
            RuleFolders = Texts(root, "ruleConfigMapNames"),
            AdditionalScrapeConfigs = Text(root, "additionalScrapeConfigs"),
            AdditionalAlertRelabelConfigs = Text(root, "additionalAlertRelabelConfigs"),
            AdditionalAlertManagerConfigs = Text(root, "additionalAlertManagerConfigs"),
            Options = new()
            {
                EndpointSlices = Flag(options, "endpointSliceSupported"),
                IgnoreVersions = Flag(options, "bypassVersionCheck"),
                InlineTls = Flag(options, "inlineTLSConfig"),
                OnlyActiveShardsScrape = Flag(options, "retentionPolicies"),
                PodsHaveZones = Flag(options, "podTopologyLabels"),
            },
        };
    }

    /// <summary>Returns the spec. Like prometheus-operator, ignores <c>shardingStrategy</c> unless the feature gate is enabled.</summary>
    private static SpecNode GetSpec(JsonElement prometheus, JsonElement options)
    {
        var spec = new SpecNode(prometheus.GetProperty("spec").Clone());
        return Flag(options, "topologySharding") || !spec["shardingStrategy"].Exists
            ? spec
            : spec.WithFields(new JsonObject { ["shardingStrategy"] = null });
    }

    private static ImmutableSortedDictionary<string, MonitorObject> Objects(JsonElement root, string field)
    {
        var objects = MonitorObject.None.ToBuilder();
        if (root.TryGetProperty(field, out var map) && map.ValueKind == JsonValueKind.Object)
        {
            foreach (var item in map.EnumerateObject())
            {
                objects.Add(
                    item.Name,
                    new(Metadata(item.Value, "namespace"), Metadata(item.Value, "name"), new(item.Value.GetProperty("spec").Clone()))
                );
            }
        }

        return objects.ToImmutable();
    }

    /// <summary>
    /// Reads the referenced values. The cases do not record whether an object is a Secret or a ConfigMap. A value that is valid Base64 is
    /// therefore registered as both, and each reference selects the kind that it needs.
    /// </summary>
    private static ReferencedValues Values(JsonElement root)
    {
        var values = ImmutableDictionary.CreateBuilder<ValueReference, string>();
        if (root.TryGetProperty("store", out var store) && store.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in store.EnumerateArray().Where(item => item.TryGetProperty("data", out _)))
            {
                foreach (var entry in item.GetProperty("data").EnumerateObject())
                {
                    var reference = new ValueReference(IsSecret: false, Metadata(item, "namespace"), Metadata(item, "name"), entry.Name);
                    var value = entry.Value.GetString()!;
                    values.TryAdd(reference, value);
                    if (Base64.IsValid(value))
                    {
                        values[reference with { IsSecret = true }] = Encoding.UTF8.GetString(Convert.FromBase64String(value));
                    }
                }
            }
        }

        return new(values.ToImmutable());
    }

    private static string Metadata(JsonElement item, string field) =>
        item.GetProperty("metadata").TryGetProperty(field, out var value) ? value.GetString()! : "";

    private static string? Text(JsonElement root, string field) =>
        root.TryGetProperty(field, out var value) && value.GetString() is { Length: > 0 } text ? text : null;

    private static bool Flag(JsonElement options, string field) => options.TryGetProperty(field, out var value) && value.GetBoolean();

    private static ImmutableArray<string> Texts(JsonElement root, string field) =>
        root.TryGetProperty(field, out var value) && value.ValueKind == JsonValueKind.Array
            ? [.. value.EnumerateArray().Select(item => item.GetString()!)]
            : [];
}
