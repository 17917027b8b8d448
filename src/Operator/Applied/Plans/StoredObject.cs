using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Outputs.CustomResources;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Applied.Plans;

/// <summary>Predicts the object that the API server stores after an apply.</summary>
internal static class StoredObject
{
    /// <param name="live">Null if the object does not exist.</param>
    /// <param name="merge">Collects the fields whose result is uncertain.</param>
    public static CustomObject Predict(ObjectChange change, CustomObject? live, LiveMerge merge)
    {
        var (before, after) = (change.Before, change.After!);
        var liveRoot = SpecNode.Parse(
            JsonSerializer.Serialize(new { metadata = new { annotations = live?.Annotations() }, spec = live?.Spec })
        );
        JsonNode? MergeField(List<SpecNode> earlierApplies, params string[] path)
        {
            SpecNode Select(SpecNode root) => path.Aggregate(root, (node, name) => node[name]);
            return before is null || live is null
                ? Apply(Select(after.Root), Select(liveRoot), earlierApplies.ConvertAll(root => path.Aggregate(root, FindField)))
                : merge.Merge(Select(before.Root), Select(after.Root), Select(liveRoot), string.Join('.', path));
        }

        var applies = ListEarlierApplies(live, includesMirror: true);
        var spec = MergeField(applies, "spec") as JsonObject;

        // The operator removes Git's leftovers only after an apply of a whole manifest, which Helm 3 never makes.
        if (before is null && change.Release.IsInstalledByHelm && live?.Metadata.ManagedFields?.Any(SpecWriters.IsMirrorWrite) == true)
        {
            var fullSpec = (JsonObject)MergeField(ListEarlierApplies(live, includesMirror: false), "spec")!;
            var leftovers = fullSpec
                .Where(field => !JsonNode.DeepEquals(field.Value, spec?[field.Key]))
                .Select(field => field.Key)
                .ToList();
            merge.KeptFields.AddRange(leftovers.Count == 0 ? [] : [$"Git's settings in {string.Join(", ", leftovers)}"]);
            spec = fullSpec;
        }

        var annotations = SpecNode.Parse(MergeField(applies, "metadata", "annotations")?.ToJsonString() ?? "{}");
        return new()
        {
            Metadata = new()
            {
                Name = after.Name,
                NamespaceProperty = after.Namespace,
                Uid = live?.Uid(),
                CreationTimestamp = live?.CreationTimestamp(),
                Labels = live?.Labels() ?? ObjectChange.ReadStrings(after.Root["metadata"]["labels"]),
                Annotations = ObjectChange.ReadStrings(annotations),
            },
            Spec = spec,
            Status = live?.Status,
        };
    }

    /// <summary>Describes the changed fields that a command such as <c>kubectl scale</c> has set.</summary>
    public static IEnumerable<string> ListConflicts(ChartObject applied, CustomObject? live) =>
        from path in LiveMerge.ListMismatches(applied.Root["spec"], SpecNode.Parse(live?.Spec?.ToJsonString() ?? "{}"), "spec")
        from entry in live?.Metadata.ManagedFields ?? []
        where entry is { Operation: "Update", Manager: not ("helm" or "kubectl-client-side-apply") }
        where path.Split('[')[0].Split('.').Aggregate(SpecNode.Parse(JsonSerializer.Serialize(entry.FieldsV1)), FindField).Exists
        select $"Helm 4 and server-side apply fail with a conflict on {path}, which {entry.Manager} has set. "
            + "Put the live value in your manifest, or use --force-conflicts. Helm 3 keeps the live value unless the chart changes it";

    /// <summary>An apply removes only the fields of an earlier apply. It keeps those of commands such as <c>kubectl scale</c>.</summary>
    private static JsonNode? Apply(SpecNode applied, SpecNode live, List<SpecNode> earlierApplies)
    {
        var isSetEarlier = earlierApplies.Exists(node => node.Exists);

        // A field set does not list the children of an atomic mapping, such as tls, which an apply replaces as a whole.
        var isFullyOwned = earlierApplies.SkipLast(1).Any(fieldSet => fieldSet.IsMapping && !fieldSet.Fields.Any());
        if (!live.IsMapping || isFullyOwned || (applied.Exists && !applied.IsMapping))
        {
            return LiveMerge.ToJson(applied.Exists || isSetEarlier ? applied : live);
        }

        var fields =
            from name in applied.Fields.Concat(live.Fields).Select(field => field.Key).Distinct()
            let value = Apply(applied[name], live[name], earlierApplies.ConvertAll(node => FindField(node, name)))
            where value is not null
            select KeyValuePair.Create(name, (JsonNode?)value);
        var result = new JsonObject(fields);
        return result.Count == 0 && !applied.Exists && isSetEarlier ? null : result;
    }

    /// <summary>Lists field sets, and then kubectl's last manifest. An update by Helm 3 or Argo CD is also an apply.</summary>
    private static List<SpecNode> ListEarlierApplies(CustomObject? live, bool includesMirror) =>
        (live?.Metadata.ManagedFields ?? [])
            .Where(entry => entry.Subresource is null && (entry.Operation == "Apply" || entry.Manager is "helm" or "argocd-controller"))
            .Where(entry => includesMirror || !SpecWriters.IsMirrorWrite(entry))
            .Select(entry => JsonSerializer.Serialize(entry.FieldsV1))
            .Append(live?.GetAnnotation(SpecWriters.LastApplied) is ['{', ..] json ? json : "{}")
            .Select(SpecNode.Parse)
            .ToList();

    private static SpecNode FindField(SpecNode node, string name) => node[name].Exists ? node[name] : node[$"f:{name}"];
}
