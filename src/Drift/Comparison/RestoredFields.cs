namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Divides the fields of a <see cref="RestoredObject"/> between the operator and manual additions. The remaining fields get no manager,
/// like the defaults and the additions of webhooks in any other object.
/// </summary>
internal sealed class RestoredFields
{
    private const string OperatorKeyPrefix = "gitops-operator.dev/";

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
    public FieldSetsByOrigin SplitByOrigin(JsonElement fieldSet) =>
        new(
            SelectFieldsWithOrigin(Origin.Operator, FieldPath.Root, fieldSet, _git, _live),
            SelectFieldsWithOrigin(Origin.User, FieldPath.Root, fieldSet, _git, _live)
        );

    private JsonObject SelectFieldsWithOrigin(
        Origin origin,
        FieldPath parentPath,
        JsonElement fieldSet,
        JsonNode? gitParent,
        JsonNode? liveParent
    )
    {
        const string ListItemSelfKey = ".";
        var selectedFields = new JsonObject();
        foreach (var field in fieldSet.EnumerateObject())
        {
            var (path, gitValue, liveValue) = FieldOwners.ResolveChild(field.Name, parentPath, gitParent, liveParent);
            if (liveValue is not null && FindPartWithOrigin(origin, path, field.Value, gitValue, liveValue) is { } selectedPart)
            {
                selectedFields[field.Name] = selectedPart;
            }
        }

        var isListItem = parentPath.Segments is [.., { Item: not null }];
        if (origin == Origin.Operator && isListItem)
        {
            selectedFields[ListItemSelfKey] = new JsonObject();
        }

        return selectedFields;
    }

    private JsonObject? FindPartWithOrigin(Origin origin, FieldPath path, JsonElement fieldSet, JsonNode? gitValue, JsonNode liveValue)
    {
        var hasChildren = fieldSet.GetPropertyCount() > 0;
        var mayHaveSeveralOrigins = gitValue is not null || HasSeparateEntries(path, liveValue);
        if (hasChildren && mayHaveSeveralOrigins)
        {
            var selectedChildren = SelectFieldsWithOrigin(origin, path, fieldSet, gitValue, liveValue);
            return selectedChildren.Count > 0 ? selectedChildren : null;
        }

        var fieldOrigin = gitValue is null ? InferOrigin(path, liveValue) : Origin.Operator;
        return fieldOrigin == origin ? JsonObject.Create(fieldSet) : null;
    }

    private static bool HasSeparateEntries(FieldPath path, JsonNode value) =>
        value is JsonArray ? ListKeys.IsKeyed(path.Field) : path.Field is "labels" or "annotations";

    /// <summary>Infers who wrote a field that Git does not declare.</summary>
    private Origin InferOrigin(FieldPath path, JsonNode value)
    {
        if (path.Segments[0].Name is "metadata" or "status")
        {
            return path.Field.StartsWith(OperatorKeyPrefix, StringComparison.Ordinal) ? Origin.Operator : Origin.Unknown;
        }

        // A retention policy can delete volumes, so it must stay reported.
        if (!_isSameRendering && $"{path}" != AddedSettings.RetentionPolicy)
        {
            return Origin.Operator;
        }

        // The operator records the list items that a webhook adds to a pod template, but no other added fields.
        var isInTemplate = path.Segments is [_, { Name: "template" }, ..];
        var mayBeFromWebhook = isInTemplate && IsFieldOrInjectedItem(path);
        var isManualAddition = AddedSettings.ChangesBehavior(_kind, path, value) && !mayBeFromWebhook;
        return isManualAddition ? Origin.User : Origin.Unknown;
    }

    private bool IsFieldOrInjectedItem(FieldPath path) => path.Segments[^1].Item is null || _injectedPaths.Contains($"{path}");

    internal readonly record struct FieldSetsByOrigin(JsonObject OperatorFields, JsonObject UserFields);
}
