using System.Text.Json;
using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Divides the fields of a <see cref="RestoredObject"/> between the operator and manual additions. The remaining fields get no manager,
/// like the defaults and the additions of webhooks in any other object.
/// </summary>
internal sealed class RestoredFields
{
    private const string OwnPrefix = "gitops-operator.dev/";

    private readonly string _kind;
    private readonly JsonObject _git;
    private readonly JsonObject _live;
    private readonly HashSet<string> _injectedPaths;

    /// <summary>If false, the backup comes from another manifest, which may have declared any of the fields.</summary>
    private readonly bool _isSameRendering;

    public RestoredFields(IKubernetesObject<V1ObjectMeta> rendered, IKubernetesObject<V1ObjectMeta> live)
    {
        _kind = rendered.Kind;
        _git = ObjectDrift.ToJson(rendered);
        _live = ObjectDrift.ToJson(live);
        _injectedPaths = [.. AdmissionChanges.Read(live).FindInjectedItems(_git, _live).Select(item => $"{item.Path}")];
        _isSameRendering = ObjectDrift.HaveSameHashes(_git, _live);
    }

    private enum Origin
    {
        Unknown,
        Operator,
        User,
    }

    /// <param name="fieldSet">The backup tool's fields, in the format of <c>managedFields</c>.</param>
    public (JsonObject Own, JsonObject Added) Split(JsonElement fieldSet) =>
        (Select(Origin.Operator, FieldPath.Root, fieldSet, _git, _live), Select(Origin.User, FieldPath.Root, fieldSet, _git, _live));

    private JsonObject Select(Origin origin, FieldPath parent, JsonElement fieldSet, JsonNode? gitParent, JsonNode? liveParent)
    {
        var selected = new JsonObject();
        foreach (var field in fieldSet.EnumerateObject())
        {
            var (path, git, live) = FieldOwners.ResolveChild(field.Name, parent, gitParent, liveParent);
            if (live is null)
            {
                continue;
            }

            var hasSeparateEntries = live is JsonArray ? ListKeys.IsKeyed(path.Field) : path.Field is "labels" or "annotations";
            var isDivisible = field.Value.GetPropertyCount() > 0 && (git is not null || hasSeparateEntries);
            if (isDivisible && Select(origin, path, field.Value, git, live) is { Count: > 0 } children)
            {
                selected[field.Name] = children;
            }
            else if (!isDivisible && origin == (git is null ? InferOrigin(path, live) : Origin.Operator))
            {
                selected[field.Name] = JsonObject.Create(field.Value);
            }
        }

        if (origin == Origin.Operator && parent.Segments is [.., { Item: not null }])
        {
            // This key stands for the list item itself.
            selected["."] = new JsonObject();
        }

        return selected;
    }

    /// <summary>Infers who wrote a field that Git does not declare.</summary>
    private Origin InferOrigin(FieldPath path, JsonNode value)
    {
        if (path.Segments[0].Name is "metadata" or "status")
        {
            return path.Field.StartsWith(OwnPrefix, StringComparison.Ordinal) ? Origin.Operator : Origin.Unknown;
        }

        // A retention policy can delete volumes, so it must stay reported.
        if (!_isSameRendering && $"{path}" != AddedSettings.RetentionPolicy)
        {
            return Origin.Operator;
        }

        // The operator records the list items that a webhook adds to a pod template, but no other added fields.
        var isInTemplate = path.Segments is [_, { Name: "template" }, ..];
        var mayBeFromWebhook = isInTemplate && (path.Segments[^1].Item is null || _injectedPaths.Contains($"{path}"));
        return AddedSettings.ChangesBehavior(_kind, path, value) && !mayBeFromWebhook ? Origin.User : Origin.Unknown;
    }
}
