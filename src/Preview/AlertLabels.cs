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

    public bool HasUnknownLabels => _mayHaveAnyLabel || !_exceptions.IsEmpty;

    /// <summary>Returns a label set in which every other label is absent.</summary>
    public static AlertLabels From(ImmutableDictionary<string, string> values) => new(values, [], mayHaveAnyLabel: false);

    /// <summary>Returns a label's value, which is empty if the label is absent and null if it is unknown.</summary>
    public string? Find(string name) => IsUnknown(name) ? null : KnownValues.GetValueOrDefault(name, "");

    /// <summary>Returns a text that is the same for two sets with the same known labels.</summary>
    public string ToKey() => string.Join('\0', KnownValues.Select(label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal));

    /// <summary>Returns a text that is the same for two sets if they agree on the given labels.</summary>
    public string ToKey(IEnumerable<string> names) => string.Join('\0', names.Select(name => Find(name) ?? "\x01"));

    /// <summary>Returns true if only the series can tell whether the alert has the label, and with which value.</summary>
    public bool IsUnknown(string name) => !KnownValues.ContainsKey(name) && MayHave(name);

    /// <summary>Sets a label. An empty value is equivalent to an absent label.</summary>
    public AlertLabels With(string name, string value)
    {
        if (value.Length == 0)
        {
            return Without([name]);
        }

        return new(KnownValues.SetItem(name, value), _exceptions.Remove(name), _mayHaveAnyLabel);
    }

    public AlertLabels WithUnknown(string name) =>
        new(KnownValues.Remove(name), _mayHaveAnyLabel ? _exceptions.Remove(name) : _exceptions.Add(name), _mayHaveAnyLabel);

    /// <summary>Replaces a label with the label of the same name in another set.</summary>
    public AlertLabels CopyFrom(AlertLabels other, string name) => other.Find(name) is { } value ? With(name, value) : WithUnknown(name);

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
        var listedNames = _exceptions.Union(other._exceptions).Union(KnownValues.Keys).Union(other.KnownValues.Keys);
        var possibleNames = listedNames.Where(name => MayHave(name) || other.MayHave(name)).ToImmutableHashSet();
        var absentNames = listedNames.Except(possibleNames);
        var exceptions = mayHaveAnyLabel ? absentNames : possibleNames.Except(sharedValues.Keys);
        return new(sharedValues, exceptions, mayHaveAnyLabel);
    }

    private bool MayHave(string name) => KnownValues.ContainsKey(name) || _exceptions.Contains(name) != _mayHaveAnyLabel;
}
