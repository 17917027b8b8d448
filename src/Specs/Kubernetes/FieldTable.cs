namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// A schema that lists the fields of each structured type, such as a container. The header of <c>fields.txt</c> documents the format. Each
/// workload module, such as the etcd module, adds its own types to the built-in Kubernetes types.
/// </summary>
public sealed class FieldTable
{
    private const string DetailIndent = "    ";

    private static readonly Lazy<FieldTable> KubernetesTable = new(() => LoadEmbedded(typeof(FieldTable), "fields.txt"));

    private readonly ImmutableDictionary<string, ImmutableArray<FieldDefinition>> _types;

    private FieldTable(ImmutableDictionary<string, ImmutableArray<FieldDefinition>> types) => _types = types;

    public static FieldTable Kubernetes => KubernetesTable.Value;

    public ImmutableArray<FieldDefinition> GetFields(string type) => _types[type];

    public bool HasType(string type) => _types.ContainsKey(type);

    public IEnumerable<string> Names => _types.Keys;

    /// <param name="baseTable">The base table to extend, or null for a standalone table.</param>
    /// <param name="formats">The string formats that the table can use in addition to the Kubernetes formats.</param>
    public static FieldTable LoadEmbedded(
        Type owner,
        string resource,
        FieldTable? baseTable = null,
        params ReadOnlySpan<TextFormat> formats
    )
    {
        using var stream =
            owner.Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"{owner.Assembly.GetName().Name} was built without {resource}");
        using var reader = new StreamReader(stream);
        return Read(reader, baseTable, [.. formats, .. KubernetesText.Formats]);
    }

    private static FieldTable Read(StreamReader reader, FieldTable? baseTable, ImmutableArray<TextFormat> formats)
    {
        var types = ImmutableDictionary.CreateBuilder<string, ImmutableArray<FieldDefinition>>(StringComparer.Ordinal);
        types.AddRange(baseTable?._types ?? ImmutableDictionary<string, ImmutableArray<FieldDefinition>>.Empty);
        var name = "";
        var fields = ImmutableArray.CreateBuilder<FieldDefinition>();
        foreach (var line in SplitLogicalLines(reader.ReadToEnd()))
        {
            if (line.StartsWith(DetailIndent, StringComparison.Ordinal))
            {
                fields[^1] = fields[^1] with { Details = fields[^1].Details.WithSetting(line.Trim()) };
            }
            else if (line.StartsWith(' '))
            {
                fields.Add(ParseField(line.Trim(), formats));
            }
            else if (line.Length == 0 && name.Length > 0)
            {
                types.Add(name, fields.DrainToImmutable());
                name = "";
            }
            else if (line.Length > 0 && line[0] != '#')
            {
                name = line;
            }
        }

        types.Add(name, fields.DrainToImmutable());
        return new(types.ToImmutable());
    }

    /// <summary>Splits a table into logical lines. A line that is indented by six or more spaces continues the previous line.</summary>
    private static string[] SplitLogicalLines(string table) =>
        table.ReplaceLineEndings("\n").TrimEnd().Replace($"\n{DetailIndent}  ", " ", StringComparison.Ordinal).Split('\n');

    private static FieldDefinition ParseField(string line, ImmutableArray<TextFormat> formats)
    {
        var afterName = line.IndexOf(' ', StringComparison.Ordinal);
        var name = line[..afterName];
        var declaration = line[(afterName + 1)..];
        var equalsIndex = declaration.IndexOf(" = ", StringComparison.Ordinal);
        var type = ParseType(equalsIndex < 0 ? declaration : declaration[..equalsIndex], formats);
        return new(name.TrimEnd('!'), type, name.EndsWith('!'), equalsIndex < 0 ? null : declaration[(equalsIndex + 3)..]);
    }

    private static FieldType ParseType(string text, ImmutableArray<TextFormat> formats) =>
        text switch
        {
            ['[', ']', .. var item] => new FieldType.ListType(ParseType(item, formats)),
            ['{', '}', .. var value] => new FieldType.MapType(ParseType(value, formats)),
            "text" => new FieldType.Text([]),
            _ when text.StartsWith("text ", StringComparison.Ordinal) => new FieldType.Text([.. text[5..].Split('|')]),
            _ when char.IsAsciiLetterUpper(text[0]) => new FieldType.Structure(text),
            _ when formats.FirstOrDefault(format => format.Name == text) is { } format => new FieldType.Formatted(format),
            _ => new FieldType.Simple(Enum.Parse<SimpleType>(text, ignoreCase: true)),
        };
}
