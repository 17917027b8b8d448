using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>The kind of a <see cref="ConfiguredItem"/>. Approval digests include the numeric value, so add new values at the end.</summary>
public enum ConfiguredKind
{
    Job,
    RuleGroup,
    Receiver,
}

/// <summary>A scrape job, rule group or receiver in a server's configuration.</summary>
/// <param name="Name">The name that a user chose, which must be escaped for display.</param>
public sealed partial record ConfiguredItem(ConfiguredKind Kind, string Name)
{
    /// <summary>The PrometheusRule of a rule group, as <c>NAMESPACE-NAME</c>. Empty for kinds whose names are unique.</summary>
    public string Source { get; init; } = "";

    public ImmutableArray<string> Rules { get; init; } = [];

    /// <summary>
    /// Returns the names in a top-level list of YAML that a server or this operator has written in block style. Only the names are parsed,
    /// because a configuration with thousands of jobs exceeds the limits of <see cref="ConfigParser"/>.
    /// </summary>
    /// <param name="listKey">The key of the list, such as <c>scrape_configs</c>.</param>
    /// <param name="nameKey">The key of each item's name, such as <c>job_name</c>.</param>
    public static IEnumerable<string> ReadNames(string yaml, string listKey, string nameKey)
    {
        var isInList = false;
        foreach (Match match in FieldRegex().Matches(yaml))
        {
            var field = match.Groups["field"];
            var isTopLevel = !match.Groups["indent"].Success;
            if (isTopLevel)
            {
                isInList = field.ValueSpan.StartsWith($"{listKey}:", StringComparison.Ordinal);
            }
            else if (isInList && field.ValueSpan.StartsWith($"{nameKey}:", StringComparison.Ordinal))
            {
                yield return ParseValue(field.Value, nameKey);
            }
        }
    }

    /// <summary>Returns the unparsed text if the value is invalid, so that the item is still counted.</summary>
    private static string ParseValue(string field, string key)
    {
        var rawValue = field[(key.Length + 1)..].Trim();
        try
        {
            var singleItemList = ConfigParser.Parse($"- {field}\n") as ConfigSequence;
            var mapping = singleItemList?.First() as ConfigMapping;
            return mapping?[key] is ConfigScalar scalar ? scalar.Text : rawValue;
        }
        catch (InvalidDataException)
        {
            return rawValue;
        }
    }

    /// <summary>Matches a top-level field or a field of a top-level list item, with its continuation lines.</summary>
    [GeneratedRegex(@"^(?<indent>- |  )?(?<field>\w+:.*(?:\n+   .*)*)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex FieldRegex();
}
