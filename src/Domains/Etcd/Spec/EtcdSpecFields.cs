using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Converts a spec back to manifest fields, so that the active spec can be shown in the format that users write.</summary>
public static partial class EtcdSpecFields
{
    /// <summary>
    /// Caches the JSON for each spec. Specs are immutable, and the JSON is needed for every observation and every step of a plan.
    /// </summary>
    private static readonly ConditionalWeakTable<EtcdSpec, string> JsonCache = [];

    public static string Write(EtcdSpec spec) => JsonCache.GetValue(spec, WriteUncached);

    private static string WriteUncached(EtcdSpec spec)
    {
        var node = new JsonObject
        {
            ["size"] = spec.Size,
            ["version"] = spec.Version.ToString(),
            ["image"] = WriteImage(spec),
            ["storage"] = WriteStorage(spec.Storage),
            ["suspend"] = spec.Suspend,
        };
        AddWithoutNullsUnlessEmpty(
            node,
            "resources",
            new JsonObject { ["requests"] = WriteQuantities(spec.Resources.Requests), ["limits"] = WriteQuantities(spec.Resources.Limits) }
        );
        AddWithoutNullsUnlessEmpty(node, "options", WriteOptions(spec.Options));
        AddPodFields(node, spec.Pods);

        if (spec.ClientService is { } service)
        {
            node["clientService"] = new JsonObject { ["type"] = service.Type };
            AddWithoutNullsUnlessEmpty(node["clientService"]!.AsObject(), "annotations", JsonNode.Parse(service.Annotations)!.AsObject());
        }

        if (spec.Clients is { } clients)
        {
            node["networkPolicy"] = new JsonObject { ["clients"] = JsonNode.Parse(clients) };
        }

        if (spec.Tls is { } tls)
        {
            node["tls"] = WriteTls(tls);
        }

        if (spec.Auth is { } auth)
        {
            node["auth"] = WriteAuth(auth);
        }

        AddScheduleAndDataSourceFields(node, spec);
        AddLifecycleFields(node, spec);
        return node.ToJsonString();
    }

    private static void AddPodFields(JsonObject node, PodSettings pods)
    {
        foreach (var (name, value) in JsonNode.Parse(pods.Spec)!.AsObject())
        {
            node[name] = value?.DeepClone();
        }

        AddWithoutNullsUnlessEmpty(node, "podLabels", JsonNode.Parse(pods.Labels)!.AsObject());
        AddWithoutNullsUnlessEmpty(node, "podAnnotations", JsonNode.Parse(pods.Annotations)!.AsObject());
        if (pods.Template is { } template)
        {
            node["podTemplate"] = new JsonObject { ["spec"] = JsonNode.Parse(template) };
        }
    }

    private static void AddLifecycleFields(JsonObject node, EtcdSpec spec)
    {
        if (spec.Grace is { } grace)
        {
            node["grace"] = Duration.Format(grace);
        }

        if (spec.KeepHistory)
        {
            node["keepHistory"] = true;
        }

        if (spec.Hibernate)
        {
            node["hibernate"] = true;
        }

        if (spec.Mode is { } mode)
        {
            node["mode"] = JsonNamingPolicy.CamelCase.ConvertName(mode.ToString());
        }

        if (spec.RolloutPolicy != RolloutPolicy.OnChange)
        {
            node["rolloutPolicy"] = spec.RolloutPolicy.ToString();
        }

        if (spec.MayBeDeleted)
        {
            node["deletionPolicy"] = LifecycleReader.DeletePolicy;
        }

        if (spec.DeleteVolumes)
        {
            node["deleteVolumes"] = true;
        }
    }

    private static JsonObject WriteImage(EtcdSpec spec)
    {
        var node = new JsonObject { ["repository"] = spec.ImageRepository };
        AddTextIfSet(node, "tag", spec.ImageDetails?.Tag);
        AddTextIfSet(node, "digest", spec.ImageDetails?.Digest);
        AddTextIfSet(node, "path", spec.ImageDetails?.Path);
        return node;
    }

    private static JsonObject WriteStorage(MemberStorage storage)
    {
        if (storage is not MemberStorage.Persistent persistentStorage)
        {
            return new JsonObject { ["ephemeral"] = true };
        }

        var node = new JsonObject { ["size"] = persistentStorage.Size.ToString() };
        AddTextIfSet(node, "storageClassName", persistentStorage.StorageClassName);
        return node;
    }

    private static JsonObject WriteOptions(EtcdOptions options)
    {
        var node = new JsonObject();
        AddNumberIfSet(node, "quotaBackendBytes", options.QuotaBackendBytes);
        if (options.AutoCompaction is { } compaction)
        {
            node["autoCompaction"] = new JsonObject { ["mode"] = compaction.Mode, ["retention"] = compaction.Retention };
        }

        foreach (var option in EtcdOptions.NumericOptions)
        {
            AddNumberIfSet(node, option.Name, option.GetValue(options));
        }

        var extraFlags = new JsonObject(options.ExtraFlags.Select(flag => KeyValuePair.Create(flag.Key, (JsonNode?)flag.Value)));
        AddWithoutNullsUnlessEmpty(node, "extraFlags", extraFlags);
        return node;
    }

    private static JsonObject? WriteQuantities(IEnumerable<KeyValuePair<string, Quantity>> quantities)
    {
        var node = new JsonObject(quantities.Select(quantity => KeyValuePair.Create(quantity.Key, (JsonNode?)quantity.Value.ToString())));
        return node.Count > 0 ? node : null;
    }

    private static void AddTextIfSet(JsonObject node, string name, string? value)
    {
        if (value is not null)
        {
            node[name] = value;
        }
    }

    private static void AddNumberIfSet(JsonObject node, string name, long? value)
    {
        if (value is { } number)
        {
            node[name] = number;
        }
    }

    private static void AddWithoutNullsUnlessEmpty(JsonObject parent, string name, JsonObject section)
    {
        RemoveNullFields(section);
        if (section.Count > 0)
        {
            parent[name] = section;
        }
    }

    private static void RemoveNullFields(JsonObject section)
    {
        var nullFieldNames = section.Where(field => field.Value is null).Select(field => field.Key).ToList();
        foreach (var fieldName in nullFieldNames)
        {
            section.Remove(fieldName);
        }
    }
}
