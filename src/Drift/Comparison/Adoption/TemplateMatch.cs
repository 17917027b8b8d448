using System.Collections.Frozen;

namespace GitOpsOperator.Drift.Comparison.Adoption;

/// <summary>Decides whether a restart with a new template would produce the pod that already runs.</summary>
public static class TemplateMatch
{
    private static readonly FrozenSet<string> IgnoredMetadata = FrozenSet.Create(
        ObjectLabels.SpecHashAnnotation,
        ObjectLabels.DesiredHashAnnotation,
        ObjectLabels.Role,
        ObjectDrift.KubectlRestartAnnotation
    );

    /// <summary>Checks the pod itself, whose images and resources can change after its creation. Admission may have added fields.</summary>
    public static bool HasDeclaredValues(V1Pod pod, V1PodTemplateSpec proposed)
    {
        static JsonObject SelectFields(V1ObjectMeta metadata, V1PodSpec spec) =>
            ToJson(
                new()
                {
                    Metadata = metadata,
                    Spec = new() { Containers = spec.Containers, InitContainers = spec.InitContainers },
                }
            );

        return ObjectComparison
            .Compare(SelectFields(proposed.Metadata, proposed.Spec), SelectFields(pod.Metadata, pod.Spec))
            .All(ServerFlags.AreReordered);
    }

    /// <summary>Unlike the drift detection, this comparison tolerates no added field except a default of the API server.</summary>
    /// <param name="stored">The template from which Kubernetes created the pod.</param>
    public static bool AreSame(V1PodTemplateSpec proposed, V1PodTemplateSpec stored) =>
        AreSame(FieldPath.Root, ToJson(proposed), ToJson(stored));

    private static bool AreSame(FieldPath path, JsonNode? proposed, JsonNode? stored) =>
        (proposed, stored) switch
        {
            (JsonObject fields, JsonObject storedFields) => fields
                .Concat(storedFields)
                .Select(field => field.Key)
                .Distinct()
                .All(name => AreSame(path.WithField(name), fields[name], storedFields[name])),
            (JsonArray items, JsonArray storedItems) => ServerFlags.AreReordered(new(path, items, storedItems))
                || (items.Count == storedItems.Count && items.Zip(storedItems).All(pair => AreSame(path, pair.First, pair.Second))),
            (JsonValue value, JsonValue storedValue) => FieldValues.AreEquivalent(path, value, storedValue),
            (null, _) or (_, null) => EqualsOmittedField(path, proposed ?? stored),
            _ => false,
        };

    /// <summary>An omitted boolean can inherit its value, for example from the service account.</summary>
    private static bool EqualsOmittedField(FieldPath path, JsonNode? value) =>
        (path.Field, value) switch
        {
            ("serviceAccount", _) => true,
            ("imagePullPolicy", _) => $"{value}" == "IfNotPresent",
            ("readOnly" or "hostNetwork", _) => $"{value}" == "false",
            (_, JsonObject fields) => !ObjectComparison.IsEmptyValueSignificant(path.Field)
                && fields.All(field => EqualsOmittedField(path.WithField(field.Key), field.Value)),
            _ => $"{value}" is not ("true" or "false") && FieldValues.IsDefault(path, value),
        };

    private static JsonObject ToJson(V1PodTemplateSpec template)
    {
        static Dictionary<string, string>? Filter(IDictionary<string, string>? entries) =>
            entries?.Where(entry => !IgnoredMetadata.Contains(entry.Key)).ToDictionary();

        var metadata = new V1ObjectMeta
        {
            Labels = Filter(template.Metadata?.Labels),
            Annotations = Filter(template.Metadata?.Annotations),
        };
        return ObjectDrift.ToJson(new V1PodTemplateSpec { Metadata = metadata, Spec = template.Spec });
    }
}
