namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// A YAML node with its source location. YamlDotNet's own tree is unsuitable, because it cannot represent duplicate keys or partially
/// parsed documents.
/// </summary>
public abstract class YamlNode(SourceLocation location)
{
    public SourceLocation Location { get; } = location;

    /// <summary>A description of the node for messages, such as <c>a list</c>.</summary>
    public abstract string Description { get; }
}

/// <param name="plain">True if the scalar is unquoted. Its type is then inferred from its text.</param>
public sealed class YamlScalar(SourceLocation location, string text, bool plain) : YamlNode(location)
{
    public string Text { get; } = text;

    public ScalarType Type { get; } = plain ? CoreSchema.ResolveType(text) : ScalarType.Text;

    public bool Plain { get; } = plain;

    /// <summary>True for a block scalar that starts with <c>|</c>. Only this style keeps the line breaks of the file.</summary>
    public bool IsLiteralBlock { get; init; }

    /// <summary>The text with Flux variables that produced this value, or null.</summary>
    public string? Expression { get; init; }

    /// <summary>Returns the location of a zero-based line of the text. For other styles than a literal block, returns the start.</summary>
    public SourceLocation LocateLine(int line) => IsLiteralBlock ? new(Location.Path, Location.Line + 1 + line, 1) : Location;

    public override string Description =>
        Type switch
        {
            ScalarType.Null => "no value",
            ScalarType.Boolean => $"the boolean {DisplayText.EscapeAndShorten(Text)}",
            ScalarType.Integer => $"the integer {DisplayText.EscapeAndShorten(Text)}",
            ScalarType.Number => $"the number {DisplayText.EscapeAndShorten(Text)}",
            _ => $"the string {DisplayText.Quote(Text)}",
        };
}

public sealed class YamlMapping(SourceLocation location) : YamlNode(location)
{
    public List<YamlEntry> Entries { get; } = [];

    /// <summary>True if the mapping was parsed to its end.</summary>
    public bool IsComplete { get; set; }

    public override string Description => "a mapping";

    /// <summary>The keys that occur more than once. Their intended values are unknown.</summary>
    public HashSet<string> DuplicateKeys { get; } = new(StringComparer.Ordinal);

    public YamlNode? this[string key]
    {
        get
        {
            // A lambda would allocate on each of the millions of lookups in a large repository.
            foreach (var entry in Entries)
            {
                if (entry.Key.Text == key)
                {
                    return entry.Value;
                }
            }

            return null;
        }
    }

    /// <summary>Replaces the value with its YAML 1.2 form, so that validators that read the tree later see the same value.</summary>
    public void ConvertFromYaml11(string key, ScalarType type)
    {
        if (this[key] is { } value && CoreSchema.ConvertFromYaml11(value, type) is var converted && converted != value)
        {
            var index = Entries.FindIndex(entry => entry.Key.Text == key);
            Entries[index] = Entries[index] with { Value = converted };
        }
    }
}

public sealed class YamlSequence(SourceLocation location) : YamlNode(location)
{
    public List<YamlNode> Items { get; } = [];

    public override string Description => "a list";
}

/// <summary>
/// A placeholder for a value that has already been reported as invalid. The placeholder causes no further errors or warnings.
/// </summary>
public sealed class YamlRefused(SourceLocation location) : YamlNode(location)
{
    public override string Description => "an invalid value";
}

public sealed record YamlEntry(YamlScalar Key, YamlNode Value);
