namespace GitOpsOperator.Preview;

/// <summary>A condition on one label, in a PromQL selector, a route or an inhibition rule.</summary>
/// <param name="Value">Null if the value could not be parsed.</param>
public sealed record LabelMatcher(string Label, string Operation, string? Value)
{
    /// <summary>Returns null if the result is unknown. Null is an unknown value, and an absent label is an empty one.</summary>
    public bool? Matches(string? labelValue)
    {
        if (labelValue is null || Value is null)
        {
            return null;
        }

        var isMatch = Operation is "=" or "!=" ? labelValue == Value : GoRegex.Match(Value, labelValue)?.Success;
        return Operation.StartsWith('!') ? !isMatch : isMatch;
    }

    public bool? Matches(AlertLabels labels) => Matches(labels.Find(Label));
}
