using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>
/// Replaces <c>$(NAME)</c> in one section of a rendered configuration. The replacement works on parsed values, so a variable that contains
/// quotes or line breaks cannot change the structure of the configuration.
/// </summary>
/// <param name="readValue">Returns the value of a Secret or ConfigMap key, or null if the key is missing.</param>
public sealed partial class VariableExpansion(ReloaderVariables variables, Func<VariableSource, string?> readValue, bool allowSecrets)
{
    /// <summary>The maximum number of inserted characters. Many references to a long value could otherwise exhaust the memory.</summary>
    private const int MaxInsertedLength = 256 << 10;

    private readonly HashSet<VariableSource> _sources = [];
    private readonly SortedSet<string> _unexpandedNames = new(StringComparer.Ordinal);
    private long _insertedLength;

    /// <summary>The Secret and ConfigMap keys that the expanded sections need, whether or not the keys exist.</summary>
    public IReadOnlyCollection<VariableSource> Sources => _sources;

    /// <summary>
    /// The uppercase names that have no usable definition. Other names are omitted, because they may be part of a password.
    /// </summary>
    public IEnumerable<string> Unexpanded => _unexpandedNames.Where(name => VariableNameRegex().IsMatch(name));

    /// <summary>The error to report if the expansion was stopped at the size limit, or null if the limit was not reached.</summary>
    public string? SizeError =>
        _insertedLength > MaxInsertedLength
            ? $"variables expand to more than {MaxInsertedLength >> 10} KiB. Use shorter values or fewer variables"
            : null;

    /// <summary>Returns the expanded mapping. If nothing was replaced, the result is the same instance.</summary>
    public ConfigMapping Expand(ConfigMapping mapping)
    {
        var expandedMapping = new ConfigMapping();
        var isChanged = false;
        foreach (var (key, value) in mapping)
        {
            var newKey = Expand(key);
            var newValue = Expand(value);
            isChanged |= newKey != key || newValue != value;
            expandedMapping.Add(newKey, newValue);
        }

        return isChanged ? expandedMapping : mapping;
    }

    /// <summary>Returns the expanded node. If nothing was replaced, the result is the same instance.</summary>
    public ConfigNode Expand(ConfigNode node)
    {
        switch (node)
        {
            case ConfigMapping mapping:
                return Expand(mapping);
            case ConfigSequence sequence:
                var expandedSequence = new ConfigSequence(sequence.Select(item => Expand(item)));
                return expandedSequence.SequenceEqual(sequence) ? sequence : expandedSequence;
            case ConfigScalar scalar:
                var text = Expand(scalar.Text);
                // A variable can provide a number, as in "sample_limit: $(LIMIT)". String fields also accept unquoted numbers.
                return text == scalar.Text ? scalar : new ConfigScalar(text, isText: !NumberOrBooleanRegex().IsMatch(text));
            default:
                return node;
        }
    }

    private string Expand(string text) =>
        ReloaderVariables
            .ReferenceRegex()
            .Replace(text, match => ResolveVariableWithinSizeLimit(match.Groups["name"].Value) ?? match.Value);

    private string? ResolveVariableWithinSizeLimit(string name)
    {
        var value = ReadValueAndRecordUsage(name);
        _insertedLength += value?.Length ?? 0;
        return _insertedLength > MaxInsertedLength ? null : value;
    }

    private string? ReadValueAndRecordUsage(string name)
    {
        var literalValue = variables.FindLiteralValue(name);
        var source = variables.FindSource(name);
        var isForbiddenSecret = source is { IsSecret: true } && !allowSecrets;
        if (source is not null && !isForbiddenSecret)
        {
            _sources.Add(source);

            // A value that was created from a file usually ends with a line break, which is not part of a URL or a key.
            return readValue(source)?.TrimEnd('\r', '\n');
        }

        if (literalValue is null)
        {
            _unexpandedNames.Add(name);
        }

        return literalValue;
    }

    [GeneratedRegex(@"\A(?:0|[1-9][0-9]{0,17}|-[1-9][0-9]{0,17}|true|false)\z", RegexOptions.CultureInvariant)]
    private static partial Regex NumberOrBooleanRegex();

    [GeneratedRegex(@"\A[A-Z][A-Z0-9_]+\z", RegexOptions.CultureInvariant)]
    private static partial Regex VariableNameRegex();
}
