namespace GitOpsOperator.Monitoring.Live.Access;

public sealed partial record MetricSeries(IReadOnlyDictionary<string, string> Labels, double Value)
{
    /// <summary>Returns a label's value, which is empty if the series lacks the label.</summary>
    public string this[string label] => Labels.GetValueOrDefault(label, "");

    /// <summary>Parses the part of a line that follows the metric name. Returns null if it is malformed or has no finite value.</summary>
    internal static MetricSeries? Parse(string labelsAndValue)
    {
        if (!labelsAndValue.StartsWith('{'))
        {
            return null;
        }

        // Capture groups would allocate several objects for each of thousands of series.
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        var end = 1;
        foreach (var match in LabelRegex().EnumerateMatches(labelsAndValue, startat: end))
        {
            var label = labelsAndValue.AsSpan(match.Index, match.Length).TrimEnd(',');
            var nameLength = label.IndexOf('=');
            var text = label[(nameLength + 2)..^1].ToString();
            labels[label[..nameLength].ToString()] = text.Contains('\\') ? EscapeRegex().Replace(text, DecodeEscapeSequence) : text;
            end += match.Length;
        }

        if (labelsAndValue.AsSpan(end) is not ['}', ' ', .. var rest])
        {
            return null;
        }

        var number = rest.IndexOf(' ') is >= 0 and var timestampStart ? rest[..timestampStart] : rest;
        var isNumber = double.TryParse(number, NumberStyles.Float, CultureInfo.InvariantCulture, out var value);
        return isNumber && double.IsFinite(value) ? new(labels, value) : null;
    }

    private static string DecodeEscapeSequence(Match escapeSequence) => escapeSequence.Value == @"\n" ? "\n" : escapeSequence.Value[1..];

    [GeneratedRegex("""\G\w+="(?>[^"\\]+|\\.)*",?""", RegexOptions.CultureInvariant)]
    private static partial Regex LabelRegex();

    [GeneratedRegex("""\\.""", RegexOptions.CultureInvariant)]
    private static partial Regex EscapeRegex();
}
