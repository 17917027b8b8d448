using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// A mapping that <see cref="SpecReader"/> has validated. It provides the values and source locations that cross-field rules need.
/// Accessing a field that is not in the field table throws an exception.
/// </summary>
public sealed class SpecSection : Fields
{
    private readonly FieldTable _table;
    private readonly Func<FieldDefinition, SpecNode> _readField;

    internal SpecSection(Fields fields, FieldTable table, string type, Func<FieldDefinition, SpecNode> readField)
        : base(fields.Mapping, fields.Path, fields.Findings)
    {
        _table = table;
        _readField = readField;
        Type = type;
    }

    /// <summary>The name of the mapping's type in the field table.</summary>
    public string Type { get; }

    /// <summary>The value of a field. <c>Exists</c> is false if the field is absent or has the wrong type.</summary>
    public SpecNode this[string name] => _readField(GetDefinition(name));

    public string GetAdvice(string name) => GetDefinition(name).Advice;

    public int? GetInteger(string name) => checked((int?)this[name].WholeNumber);

    public TimeSpan? GetDuration(string name) => this[name].Text is { } text && Duration.TryParse(text, out var value) ? value : null;

    public Quantity? GetQuantity(string name) => this[name].Text is { } text && Quantity.TryParse(text, out var value) ? value : null;

    /// <summary>Returns the enum member whose name exactly matches the field's value, or null if no member matches.</summary>
    public T? GetChoice<T>(string name)
        where T : struct, Enum => this[name].Text is { } text && Enum.GetNames<T>().Contains(text) ? Enum.Parse<T>(text) : null;

    /// <summary>Returns a nested mapping, or null if the field does not contain a mapping.</summary>
    public SpecSection? GetSection(string name) =>
        this[name] is { IsMapping: true } value ? CreateSection(Mapping[name]!, GetPath(name), GetDefinition(name).Type, value) : null;

    public IEnumerable<SpecSection> GetSections(string name)
    {
        var itemType = ((FieldType.ListType)GetDefinition(name).Type).Item;
        foreach (var (index, item) in this[name].Items.Index())
        {
            if (item.IsMapping)
            {
                var yamlList = (YamlSequence)Mapping[name]!;
                yield return CreateSection(yamlList.Items[index], $"{GetPath(name)}[{index}]", itemType, item);
            }
        }
    }

    /// <summary>Returns a map whose entries the caller must validate, or null if the field does not contain a map.</summary>
    public Fields? GetEntries(string name) => this[name].IsMapping ? new((YamlMapping)Mapping[name]!, GetPath(name), Findings) : null;

    /// <summary>Returns the items of a list with their paths. The caller must validate the items.</summary>
    public IEnumerable<(YamlNode Item, string Path)> GetItems(string name) =>
        this[name].IsList ? ((YamlSequence)Mapping[name]!).Items.Select((item, index) => (item, $"{GetPath(name)}[{index}]")) : [];

    private SpecSection CreateSection(YamlNode mapping, string path, FieldType type, SpecNode validatedValue)
    {
        var fields = new Fields((YamlMapping)mapping, path, Findings);
        var typeName = ((FieldType.Structure)type).Name;
        return new(fields, _table, typeName, readField: field => validatedValue[field.Name]);
    }

    private FieldDefinition GetDefinition(string name) =>
        _table.GetFields(Type).FirstOrDefault(field => field.Name == name)
        ?? throw new InvalidOperationException($"the field table does not define {name} in {Type}");
}
