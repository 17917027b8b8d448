using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>The Alertmanager fields that prometheus-operator defines but this operator ignores.</summary>
internal static partial class FieldsWithoutEffect
{
    private static readonly ImmutableHashSet<string> IgnoredFields =
    [
        "spec.baseImage",
        "spec.podManagementPolicy",
        "spec.podMetadata.name",
        "spec.resources.claims",
        "spec.sha",
        "spec.storage.volumeClaimTemplate.status",
        "spec.tag",
        "spec.topologySpreadConstraints[].additionalLabelSelectors",
        "spec.updateStrategy",
    ];

    public static FieldAdvice? FindAdvice(string path)
    {
        var pathWithoutIndexes = IndexRegex().Replace(path, "[]");
        if (!IgnoredFields.Contains(pathWithoutIndexes))
        {
            return null;
        }

        var warning = DeprecatedImageFields.FindWarning(path)
            ?? "this operator ignores this prometheus-operator field. Remove the field if possible";
        return new(AlertmanagerValidationRules.WithoutEffect, warning);
    }

    [GeneratedRegex(@"\[[0-9]+\]")]
    private static partial Regex IndexRegex();
}
