namespace GitOpsOperator.Preview;

/// <summary>The labels of an alert, as far as they are known before the alert fires. Each label is known, unknown or absent.</summary>
public sealed class AlertLabels
{
    /// <summary>The labels that may exist with an unknown value. If <see cref="_isOpen"/> is true, the absent labels instead.</summary>
    private readonly ImmutableHashSet<string> _names;
    private readonly bool _isOpen;

    private AlertLabels(ImmutableDictionary<string, string> knownValues, ImmutableHashSet<string> names, bool isOpen) =>
        (Known, _names, _isOpen) = (knownValues, names, isOpen);

    /// <summary>A label set in which every label is absent.</summary>
    public static AlertLabels None { get; } = new([], [], isOpen: false);

    /// <summary>A label set in which every label is unknown.</summary>
    public static AlertLabels Any { get; } = new([], [], isOpen: true);

    public ImmutableDictionary<string, string> Known { get; }

    public bool HasUnknownLabels => _isOpen || _names.Count > Known.Count;

    /// <summary>Returns true if only the series can tell whether the alert has the label, and with which value.</summary>
    public bool IsUnknown(string name) => !Known.ContainsKey(name) && MayHave(name);

    /// <summary>Sets a label. An empty value is equivalent to an absent label.</summary>
    public AlertLabels With(string name, string value) =>
        value.Length == 0 ? Without([name]) : new(Known.SetItem(name, value), WithUnknown(name)._names, _isOpen);

    public AlertLabels WithUnknown(string name) => new(Known.Remove(name), _isOpen ? _names.Remove(name) : _names.Add(name), _isOpen);

    /// <summary>Replaces a label with the label of the same name in another set.</summary>
    public AlertLabels CopyFrom(AlertLabels other, string name) =>
        other.IsUnknown(name) ? WithUnknown(name) : With(name, other.Known.GetValueOrDefault(name, ""));

    public AlertLabels Without(IReadOnlyCollection<string> names) =>
        new(Known.RemoveRange(names), _isOpen ? _names.Union(names) : _names.Except(names), _isOpen);

    public AlertLabels KeepOnly(IEnumerable<string> names) => names.Aggregate(None, (labels, name) => labels.CopyFrom(this, name));

    /// <summary>Returns the labels of an alert that has either this label set or the other one.</summary>
    public AlertLabels MergeAlternative(AlertLabels other)
    {
        var isOpen = _isOpen || other._isOpen;
        var sharedValues = Known.Where(label => other.Known.GetValueOrDefault(label.Key) == label.Value).ToImmutableDictionary();
        var names = _names.Union(other._names);
        var possibleNames = names.Where(name => MayHave(name) || other.MayHave(name)).ToImmutableHashSet();
        var absentNames = names.Except(possibleNames);
        return new(sharedValues, isOpen ? absentNames : possibleNames, isOpen);
    }

    private bool MayHave(string name) => _names.Contains(name) != _isOpen;
}
