namespace GitOpsOperator.Preview;

/// <summary>The labels of an alert, as far as they are known before the alert fires. Each label is known, unknown or absent.</summary>
public sealed class AlertLabels
{
    /// <summary>
    /// The labels that may exist with an unknown value. If <see cref="_mayHaveAnyLabel"/> is true, the absent labels instead.
    /// </summary>
    private readonly ImmutableHashSet<string> _exceptions;
    private readonly bool _mayHaveAnyLabel;

    private AlertLabels(ImmutableDictionary<string, string> knownValues, ImmutableHashSet<string> exceptions, bool mayHaveAnyLabel) =>
        (KnownValues, _exceptions, _mayHaveAnyLabel) = (knownValues, exceptions, mayHaveAnyLabel);

    /// <summary>A label set in which every label is absent.</summary>
    public static AlertLabels None { get; } = new([], [], mayHaveAnyLabel: false);

    /// <summary>A label set in which every label is unknown.</summary>
    public static AlertLabels Any { get; } = new([], [], mayHaveAnyLabel: true);

    public ImmutableDictionary<string, string> KnownValues { get; }

    public bool HasUnknownLabels => _mayHaveAnyLabel || _exceptions.Count > KnownValues.Count;

    /// <summary>Returns true if only the series can tell whether the alert has the label, and with which value.</summary>
    public bool IsUnknown(string name) => !KnownValues.ContainsKey(name) && MayHave(name);

    /// <summary>Sets a label. An empty value is equivalent to an absent label.</summary>
    public AlertLabels With(string name, string value)
    {
        if (value.Length == 0)
        {
            return Without([name]);
        }

        return new(KnownValues.SetItem(name, value), GetExceptionsAllowingLabel(name), _mayHaveAnyLabel);
    }

    public AlertLabels WithUnknown(string name) => new(KnownValues.Remove(name), GetExceptionsAllowingLabel(name), _mayHaveAnyLabel);

    /// <summary>Replaces a label with the label of the same name in another set.</summary>
    public AlertLabels CopyFrom(AlertLabels other, string name) =>
        other.IsUnknown(name) ? WithUnknown(name) : With(name, other.KnownValues.GetValueOrDefault(name, ""));

    public AlertLabels Without(IReadOnlyCollection<string> names)
    {
        var exceptions = _mayHaveAnyLabel ? _exceptions.Union(names) : _exceptions.Except(names);
        return new(KnownValues.RemoveRange(names), exceptions, _mayHaveAnyLabel);
    }

    public AlertLabels KeepOnly(IEnumerable<string> names) => names.Aggregate(None, (labels, name) => labels.CopyFrom(this, name));

    /// <summary>Returns the labels of an alert that has either this label set or the other one.</summary>
    public AlertLabels MergeAlternative(AlertLabels other)
    {
        var mayHaveAnyLabel = _mayHaveAnyLabel || other._mayHaveAnyLabel;
        var sharedValues = KnownValues
            .Where(label => other.KnownValues.GetValueOrDefault(label.Key) == label.Value)
            .ToImmutableDictionary();
        var listedNames = _exceptions.Union(other._exceptions);
        var possibleNames = listedNames.Where(name => MayHave(name) || other.MayHave(name)).ToImmutableHashSet();
        var absentNames = listedNames.Except(possibleNames);
        var exceptions = mayHaveAnyLabel ? absentNames : possibleNames;
        return new(sharedValues, exceptions, mayHaveAnyLabel);
    }

    private ImmutableHashSet<string> GetExceptionsAllowingLabel(string name) =>
        _mayHaveAnyLabel ? _exceptions.Remove(name) : _exceptions.Add(name);

    private bool MayHave(string name) => _exceptions.Contains(name) != _mayHaveAnyLabel;
}
