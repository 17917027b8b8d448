namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>An empty selector matches all objects. The caller decides how to treat an absent selector.</summary>
public readonly record struct LabelSelector(SpecNode Selector)
{
    public IEnumerable<string> Labels =>
        Selector["matchLabels"]
            .SortedFields.Select(entry => entry.Key)
            .Concat(Selector["matchExpressions"].Items.Select(expression => expression["key"].Text ?? ""));

    /// <summary>Describes the first unsatisfied condition, or returns null if the labels match.</summary>
    public string? FindMismatch(IReadOnlyDictionary<string, string> labels)
    {
        foreach (var (labelKey, requiredValue) in Selector["matchLabels"].SortedFields)
        {
            if (labels.GetValueOrDefault(labelKey) != requiredValue.Text)
            {
                return $"{labelKey}={requiredValue.Text}";
            }
        }

        foreach (var expression in Selector["matchExpressions"].Items)
        {
            if (FindExpressionMismatch(expression, labels) is { } mismatch)
            {
                return mismatch;
            }
        }

        return null;
    }

    private static string? FindExpressionMismatch(SpecNode expression, IReadOnlyDictionary<string, string> labels)
    {
        var labelKey = expression["key"].Text ?? "";
        var operatorName = expression["operator"].Text;
        var listedValues = expression["values"].Texts.ToImmutableArray();
        var labelValue = labels.GetValueOrDefault(labelKey);
        var isSet = labelValue is not null;
        var isListed = labelValue is not null && listedValues.Contains(labelValue);
        var (isSatisfied, description) = operatorName switch
        {
            "In" => (isListed, $"{labelKey} in ({string.Join(", ", listedValues)})"),
            "NotIn" => (!isListed, $"{labelKey} not in ({string.Join(", ", listedValues)})"),
            "Exists" => (isSet, $"{labelKey} is set"),
            "DoesNotExist" => (!isSet, $"{labelKey} is not set"),
            // Kubernetes rejects unknown selector operators, so treat such a condition as not satisfied.
            _ => (false, $"{labelKey} {operatorName} (unknown selector operator)"),
        };
        return isSatisfied ? null : description;
    }
}
