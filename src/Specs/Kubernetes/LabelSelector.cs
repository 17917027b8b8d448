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
        foreach (var (label, desired) in Selector["matchLabels"].SortedFields)
        {
            if (labels.GetValueOrDefault(label) != desired.Text)
            {
                return $"{label}={desired.Text}";
            }
        }

        foreach (var expression in Selector["matchExpressions"].Items)
        {
            var label = expression["key"].Text ?? "";
            var operation = expression["operator"].Text;
            var values = expression["values"].Texts.ToImmutableArray();
            var value = labels.GetValueOrDefault(label);
            var (matches, condition) = operation switch
            {
                "In" => (value is not null && values.Contains(value), $"{label} in ({string.Join(", ", values)})"),
                "NotIn" => (value is null || !values.Contains(value), $"{label} not in ({string.Join(", ", values)})"),
                "Exists" => (value is not null, $"{label} is set"),
                "DoesNotExist" => (value is null, $"{label} is not set"),
                // Kubernetes rejects unknown selector operators, so treat such a condition as not satisfied.
                _ => (false, $"{label} {operation} (unknown selector operator)"),
            };
            if (!matches)
            {
                return condition;
            }
        }

        return null;
    }
}
