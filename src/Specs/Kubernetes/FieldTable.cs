namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// A schema that lists the fields of each structured type, such as a container. The header of <c>fields.txt</c> documents the format. Each
/// workload module, such as the etcd module, adds its own types to the built-in Kubernetes types.
/// </summary>
public sealed class FieldTable
{
    private const string DetailIndent = "    ";

    private static readonly Lazy<FieldTable> KubernetesTable = new(() => LoadEmbedded(typeof(FieldTable), "fields.txt"));

    private readonly ImmutableDictionary<string, ImmutableArray<FieldDefinition>> _fieldsByType;

    private FieldTable(ImmutableDictionary<string, ImmutableArray<FieldDefinition>> types) => _fieldsByType = types;

    public static FieldTable Kubernetes => KubernetesTable.Value;

    public ImmutableArray<FieldDefinition> GetFields(string type) => _fieldsByType[type];

    public bool HasType(string type) => _fieldsByType.ContainsKey(type);

    public IEnumerable<string> Names => _fieldsByType.Keys;

    /// <param name="baseTable">The base table to extend, or null for a standalone table.</param>
    /// <param name="formats">The string formats that the table can use in addition to the Kubernetes formats.</param>
    public static FieldTable LoadEmbedded(
        Type typeInAssembly,
        string resourceName,
        FieldTable? baseTable = null,
        params ReadOnlySpan<TextFormat> formats
    )
    {
        using var stream = typeInAssembly.Assembly.GetManifestResourceStream(resourceName)
            ?? throw new InvalidOperationException($"{typeInAssembly.Assembly.GetName().Name} was built without {resourceName}");
        using var reader = new StreamReader(stream);
        return ParseTable(reader, baseTable, [.. formats, .. KubernetesText.Formats]);
    }

    private static FieldTable ParseTable(StreamReader reader, FieldTable? baseTable, ImmutableArray<TextFormat> formats)
    {
        var fieldsByType = ImmutableDictionary.CreateBuilder<string, ImmutableArray<FieldDefinition>>(StringComparer.Ordinal);
        if (baseTable is not null)
        {
            fieldsByType.AddRange(baseTable._fieldsByType);
        }

        var typeName = "";
        var fields = ImmutableArray.CreateBuilder<FieldDefinition>();
        foreach (var line in SplitLogicalLines(reader.ReadToEnd()))
        {
            var isFieldDetail = line.StartsWith(DetailIndent, StringComparison.Ordinal);
            var isField = line.StartsWith(' ');
            var isEndOfType = line.Length == 0 && typeName.Length > 0;
            var isTypeName = line.Length > 0 && line[0] != '#';
            if (isFieldDetail)
            {
                var lastField = fields[^1];
                fields[^1] = lastField with { Details = lastField.Details.WithSetting(line.Trim()) };
            }
            else if (isField)
            {
                fields.Add(ParseField(line.Trim(), formats));
            }
            else if (isEndOfType)
            {
                fieldsByType.Add(typeName, fields.DrainToImmutable());
                typeName = "";
            }
            else if (isTypeName)
            {
                typeName = line;
            }
        }

        fieldsByType.Add(typeName, fields.DrainToImmutable());
        return new(fieldsByType.ToImmutable());
    }

    /// <summary>Splits a table into logical lines. A line that is indented by six or more spaces continues the previous line.</summary>
    private static string[] SplitLogicalLines(string table) =>
        table.ReplaceLineEndings("\n").TrimEnd().Replace($"\n{DetailIndent}  ", " ", StringComparison.Ordinal).Split('\n');

    private static FieldDefinition ParseField(string line, ImmutableArray<TextFormat> formats)
    {
        var nameEnd = line.IndexOf(' ', StringComparison.Ordinal);
        var markedName = line[..nameEnd];
        var typeAndDefault = line[(nameEnd + 1)..].Split(" = ", count: 2);
        var type = ParseType(typeAndDefault[0], formats);
        return new(markedName.TrimEnd('!'), type, IsRequired: markedName.EndsWith('!'), Default: typeAndDefault.ElementAtOrDefault(1));
    }

    private static FieldType ParseType(string text, ImmutableArray<TextFormat> formats) =>
        text switch
        {
            ['[', ']', .. var itemType] => new FieldType.ListType(ParseType(itemType, formats)),
            ['{', '}', .. var valueType] => new FieldType.MapType(ParseType(valueType, formats)),
            "text" => new FieldType.Text([]),
            _ when text.StartsWith("text ", StringComparison.Ordinal) => new FieldType.Text([.. text[5..].Split('|')]),
            _ when char.IsAsciiLetterUpper(text[0]) => new FieldType.Structure(text),
            _ when formats.FirstOrDefault(format => format.Name == text) is { } format => new FieldType.Formatted(format),
            _ => new FieldType.Simple(Enum.Parse<SimpleType>(text, ignoreCase: true)),
        };
}
