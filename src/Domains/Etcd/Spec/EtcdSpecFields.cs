using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>A spec in the fields of its document, so that what is in force can be shown in the same words.</summary>
public static class EtcdSpecFields
{
    /// <summary>A spec never changes, and is written at each look at its cluster and each step of a plan.</summary>
    private static readonly ConditionalWeakTable<EtcdSpec, string> Known = [];

    public static string Write(EtcdSpec spec) => Known.GetValue(spec, WriteAnew);

    private static string WriteAnew(EtcdSpec spec)
    {
        var node = new JsonObject
        {
            ["size"] = spec.Size,
            ["version"] = spec.Version.ToString(),
            ["image"] = Image(spec),
            ["storage"] = Storage(spec.Storage),
            ["suspend"] = spec.Suspend,
        };
        AddUnlessEmpty(
            node,
            "resources",
            new JsonObject { ["requests"] = Quantities(spec.Resources.Requests), ["limits"] = Quantities(spec.Resources.Limits) }
        );
        AddUnlessEmpty(node, "options", Options(spec.Options));
        foreach (var (name, value) in JsonNode.Parse(spec.Pods.Spec)!.AsObject())
        {
            node[name] = value?.DeepClone();
        }

        AddUnlessEmpty(node, "podLabels", JsonNode.Parse(spec.Pods.Labels)!.AsObject());
        AddUnlessEmpty(node, "podAnnotations", JsonNode.Parse(spec.Pods.Annotations)!.AsObject());
        if (spec.Pods.Template is { } template)
        {
            node["podTemplate"] = new JsonObject { ["spec"] = JsonNode.Parse(template) };
        }

        if (spec.ClientService is { } service)
        {
            node["clientService"] = new JsonObject { ["type"] = service.Type };
            AddUnlessEmpty(node["clientService"]!.AsObject(), "annotations", JsonNode.Parse(service.Annotations)!.AsObject());
        }

        if (spec.Clients is { } clients)
        {
            node["networkPolicy"] = new JsonObject { ["clients"] = JsonNode.Parse(clients) };
        }

        if (spec.Tls is { } tls)
        {
            node["tls"] = Tls(tls);
        }

        if (spec.Auth is { } auth)
        {
            node["auth"] = new JsonObject
            {
                ["users"] = new JsonArray([.. auth.Users.Select(User)]),
                ["roles"] = new JsonArray([.. auth.Roles.Select(Role)]),
            };
        }

        if (spec.Backup is { } backup)
        {
            node["backup"] = Schedule(backup.Schedule);
            node["backup"]!["keep"] = backup.Keep;
            if (backup.Store is { } store)
            {
                node["backup"]!["s3"] = Store(store);
            }

            if (backup.Retain is { } retain)
            {
                node["backup"]!["retain"] = new JsonObject
                {
                    ["daily"] = retain.Daily,
                    ["weekly"] = retain.Weekly,
                    ["monthly"] = retain.Monthly,
                };
            }
        }

        if (spec.Maintenance is { } maintenance)
        {
            node["maintenance"] = Schedule(maintenance);
        }

        if (spec.Restore is { } restore)
        {
            node["restore"] = restore.Etcd is { } other ? Other(other) : new JsonObject { ["file"] = restore.File };

            if (restore.Claim is { } claim)
            {
                node["restore"]!["claim"] = claim;
            }

            if (restore.Store is { } store)
            {
                node["restore"]!["s3"] = Store(store);
            }
        }

        if (spec.ImportFrom is { } import)
        {
            node["importFrom"] = Other(import);
        }

        if (spec.Grace is { } grace)
        {
            node["grace"] = Duration.Write(grace);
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
            node["deletionPolicy"] = EtcdClusterKind.DeletePolicy;
        }

        if (spec.DeleteVolumes)
        {
            node["deleteVolumes"] = true;
        }

        return node.ToJsonString();
    }

    private static JsonObject Image(EtcdSpec spec)
    {
        var node = new JsonObject { ["repository"] = spec.ImageRepository };
        foreach (
            var (name, value) in new[]
            {
                ("tag", spec.ImageDetails?.Tag),
                ("digest", spec.ImageDetails?.Digest),
                ("path", spec.ImageDetails?.Path),
            }
        )
        {
            if (value is not null)
            {
                node[name] = value;
            }
        }

        return node;
    }

    private static JsonObject Schedule(EtcdSchedule schedule)
    {
        var node = new JsonObject { ["schedule"] = schedule.Cron };
        if (schedule.TimeZone is { } zone)
        {
            node["timeZone"] = zone;
        }

        return node;
    }

    private static JsonObject Store(EtcdObjectStore store)
    {
        var node = new JsonObject { ["bucket"] = store.Bucket };
        foreach (
            var (name, value) in new[]
            {
                ("prefix", store.Prefix.Length == 0 ? null : store.Prefix),
                ("region", store.Region),
                ("endpoint", store.Endpoint),
                ("credentialsSecret", store.Secret),
                ("caBundle", store.Authorities),
            }
        )
        {
            if (value is not null)
            {
                node[name] = value;
            }
        }

        return node;
    }

    private static JsonObject Tls(EtcdTls tls)
    {
        var node = new JsonObject
        {
            ["peer"] = new JsonObject { ["mode"] = tls.Peers.ToString() },
            ["client"] = new JsonObject { ["mode"] = tls.Clients.ToString() },
            ["clusterDomain"] = tls.ClusterDomain,
        };
        if (tls.Issuer is { } issuer)
        {
            node["issuer"] = new JsonObject { ["secret"] = issuer };
        }

        if (tls.Certificates is null)
        {
            node["duration"] = Duration.Write(tls.Duration);
        }
        else
        {
            node["certificates"] = new JsonObject
            {
                ["memberSecret"] = tls.Certificates.MemberSecret,
                ["clientSecret"] = tls.Certificates.ClientSecret,
            };
        }

        if (tls.Rotate is { } rotate)
        {
            node["rotate"] = rotate;
        }

        if (tls.Overlap is { } overlap)
        {
            node["overlap"] = Duration.Write(overlap);
        }

        if (tls.SubjectAltNames is { } names)
        {
            node["subjectAltNames"] = new JsonArray([.. names.Split(',').Select(name => (JsonNode)name)]);
        }

        return node;
    }

    private static JsonObject Other(OtherEtcd etcd) =>
        etcd.Secret is { } secret
            ? new() { ["endpoint"] = etcd.Endpoint, ["clientSecret"] = secret }
            : new() { ["endpoint"] = etcd.Endpoint };

    private static JsonObject User(EtcdUser user) =>
        new() { ["name"] = user.Name, ["roles"] = new JsonArray([.. user.Roles.Select(role => (JsonNode)role)]) };

    private static JsonObject Role(EtcdRole role) =>
        new() { ["name"] = role.Name, ["permissions"] = new JsonArray([.. role.Permissions.Select(Permission)]) };

    private static JsonObject Permission(EtcdPermission permission)
    {
        var keys = permission.Keys;
        var node = new JsonObject { ["type"] = permission.Type.ToString() };
        if (keys.Prefix is { } prefix)
        {
            node["prefix"] = prefix;
            return node;
        }

        node["key"] = KeyRange.Text(keys.Key);
        if (keys.End.Length > 0)
        {
            node["rangeEnd"] = KeyRange.Text(keys.End);
        }

        return node;
    }

    private static JsonObject Storage(EtcdStorage storage) =>
        storage switch
        {
            EtcdStorage.Persistent { StorageClassName: { } name } claim => new()
            {
                ["size"] = claim.Size.ToString(),
                ["storageClassName"] = name,
            },
            EtcdStorage.Persistent claim => new() { ["size"] = claim.Size.ToString() },
            _ => new() { ["ephemeral"] = true },
        };

    private static JsonObject Options(EtcdOptions options)
    {
        var node = new JsonObject();
        Add(node, "quotaBackendBytes", options.QuotaBackendBytes);
        if (options.AutoCompaction is { } compaction)
        {
            node["autoCompaction"] = new JsonObject { ["mode"] = compaction.Mode, ["retention"] = compaction.Retention };
        }

        foreach (var option in EtcdOptions.Numbers)
        {
            Add(node, option.Name, option.Of(options));
        }

        AddUnlessEmpty(node, "extraFlags", new(options.ExtraFlags.Select(flag => KeyValuePair.Create(flag.Key, (JsonNode?)flag.Value))));
        return node;
    }

    private static JsonObject? Quantities(IEnumerable<KeyValuePair<string, Quantity>> quantities)
    {
        var node = new JsonObject(quantities.Select(quantity => KeyValuePair.Create(quantity.Key, (JsonNode?)quantity.Value.ToString())));
        return node.Count > 0 ? node : null;
    }

    private static void Add(JsonObject node, string name, long? value)
    {
        if (value is { } number)
        {
            node[name] = number;
        }
    }

    private static void AddUnlessEmpty(JsonObject node, string name, JsonObject value)
    {
        foreach (var absent in value.Where(field => field.Value is null).Select(field => field.Key).ToList())
        {
            value.Remove(absent);
        }

        if (value.Count > 0)
        {
            node[name] = value;
        }
    }
}
