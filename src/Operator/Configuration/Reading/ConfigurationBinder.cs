using System.Collections;
using System.Reflection;
using System.Text.Json;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Specs.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>Sets the properties of the configuration classes from a YAML tree.</summary>
internal sealed class ConfigurationBinder
{
    private static readonly Deserializer ScalarDeserializer = new();

    /// <summary>Maps option names from other tools to the equivalent options of this operator.</summary>
    private static readonly Dictionary<string, string> OptionsByForeignName = new()
    {
        ["branch"] = "ref",
        ["revision"] = "ref",
        ["targetRevision"] = "ref",
    };

    private readonly List<string> _errors = [];
    private readonly bool _isStrict;

    private ConfigurationBinder(bool isStrict) => _isStrict = isStrict;

    /// <param name="root">The root node, or null for an empty file.</param>
    /// <param name="isStrict">True to reject unknown options.</param>
    /// <exception cref="ConfigurationException">A value has the wrong type. The exception lists all errors.</exception>
    public static OperatorConfiguration Bind(YamlNode? root, ModuleFactory modules, bool isStrict)
    {
        var binder = new ConfigurationBinder(isStrict);
        var configuration = new OperatorConfiguration(modules());
        binder.BindSection(root, configuration, "");
        return binder._errors.Count == 0 ? configuration : throw new ConfigurationException(binder._errors);
    }

    /// <summary>Returns the options of a section, keyed by their names in the file.</summary>
    public static Dictionary<string, PropertyInfo> ListOptions(Type section) =>
        section.GetProperties().Where(option => option.GetSetMethod() is not null).ToDictionary(option => ToCamelCase(option.Name));

    public static string ToCamelCase(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);

    private object BindSection(YamlNode? node, object section, string optionPath)
    {
        var optionsByName = ListOptions(section.GetType());
        var workloadSectionsByName = (section as OperatorConfiguration)?.WorkloadSections ?? [];
        string[] validKeys = [.. optionsByName.Keys.Concat(workloadSectionsByName.Keys).Order(StringComparer.Ordinal)];
        if (node is null || IsEmpty(node))
        {
            return section;
        }

        if (node is not YamlMapping mapping)
        {
            RejectValue(node, optionPath, $"Specify a mapping with any of these keys: {string.Join(", ", validKeys)}");
            return section;
        }

        foreach (var (key, valueNode) in mapping.Entries)
        {
            if (workloadSectionsByName.TryGetValue(key.Text, out var workloadSection))
            {
                BindSection(valueNode, workloadSection, key.Text);
            }
            else if (optionsByName.TryGetValue(key.Text, out var option))
            {
                BindOption(valueNode, option, section, FindingList.JoinPath(optionPath, key.Text));
            }
            else if (_isStrict)
            {
                var hint = FormatUnknownOptionHint(key.Text, optionsByName, validKeys);
                _errors.Add($"{key.Location}: unknown option '{DisplayText.EscapeAndShorten(key.Text)}'{hint}");
            }
        }

        return section;
    }

    /// <summary>A key without a value keeps the default. For a numeric limit, 0 would mean "unlimited".</summary>
    private void BindOption(YamlNode node, PropertyInfo option, object section, string optionPath)
    {
        if (IsEmpty(node) && option.IsDefined(typeof(PresentWhenEmptyAttribute)))
        {
            option.SetValue(section, Activator.CreateInstance(option.PropertyType));
        }
        else if (ReadValue(node, option.PropertyType, optionPath) is { } value)
        {
            option.SetValue(section, value);
        }
    }

    /// <returns>The value, or null if the node is empty or invalid.</returns>
    private object? ReadValue(YamlNode node, Type type, string optionPath)
    {
        if (IsEmpty(node))
        {
            return null;
        }

        if (type.IsValueType || type == typeof(string))
        {
            return ReadScalar(node, Nullable.GetUnderlyingType(type) ?? type, optionPath);
        }

        if (type == typeof(IDictionary<string, string>))
        {
            return ReadStringDictionary(node, optionPath);
        }

        if (type.IsAssignableTo(typeof(IEnumerable)))
        {
            return node is YamlSequence sequence ? ReadList(sequence, type, optionPath) : RejectValue(node, optionPath, "Specify a list");
        }

        return BindSection(node, Activator.CreateInstance(type)!, optionPath);
    }

    private object? ReadStringDictionary(YamlNode node, string optionPath) =>
        node is YamlMapping mapping
            ? mapping.Entries.ToDictionary(entry => entry.Key.Text, entry => (string?)ReadValue(entry.Value, typeof(string), optionPath))
            : RejectValue(node, optionPath, "Specify a mapping of names to values");

    private IList ReadList(YamlSequence sequence, Type type, string optionPath)
    {
        var itemType = type.GenericTypeArguments[0];
        var listType = type.IsInterface ? typeof(List<>).MakeGenericType(itemType) : type;
        var list = (IList)Activator.CreateInstance(listType)!;
        foreach (var (index, itemNode) in sequence.Items.Index())
        {
            if (IsEmpty(itemNode))
            {
                AddError(itemNode, $"{optionPath}[{index}]", "the list entry is empty. Remove the entry or specify a value");
            }

            list.Add(ReadValue(itemNode, itemType, $"{optionPath}[{index}]"));
        }

        return list;
    }

    private object? ReadScalar(YamlNode node, Type type, string optionPath)
    {
        if (node is not YamlScalar { Text: var text })
        {
            return RejectValue(node, optionPath, DescribeValidValues(type));
        }

        if (type == typeof(TimeSpan))
        {
            return Duration.TryParse(text, out var duration)
                ? duration
                : AddError(
                    node,
                    optionPath,
                    $"invalid duration '{DisplayText.EscapeAndShorten(text)}'. Use a value such as 500ms, 10s, 5m or 1h30m"
                );
        }

        try
        {
            // YamlDotNet converts the forms of YAML 1.1, such as "on" and 1_000, which manifests do not allow. JSON quoting is valid YAML.
            return type == typeof(string) ? text : ScalarDeserializer.Deserialize(JsonSerializer.Serialize(text), type);
        }
        catch (YamlException)
        {
            return RejectValue(node, optionPath, DescribeValidValues(type));
        }
    }

    private object? RejectValue(YamlNode node, string optionPath, string advice)
    {
        var problem = node switch
        {
            YamlScalar scalar => $"invalid value {DisplayText.Quote(scalar.Text)}",
            YamlSequence => "unexpected list",
            _ => "unexpected mapping",
        };
        return AddError(node, optionPath, $"{problem}. {advice}");
    }

    /// <returns>Always null, which stands for the invalid value.</returns>
    private object? AddError(YamlNode node, string optionPath, string message)
    {
        _errors.Add(optionPath.Length == 0 ? $"{node.Location}: {message}" : $"{node.Location}: {optionPath}: {message}");
        return null;
    }

    private static string DescribeValidValues(Type type) =>
        type switch
        {
            _ when type == typeof(bool) => "Specify true or false",
            { IsEnum: true } => $"Valid values: {string.Join(", ", Enum.GetNames(type).Select(ToCamelCase))}",
            { IsPrimitive: true } => "Specify a number",
            _ => "Specify a single value",
        };

    private static string FormatUnknownOptionHint(string key, Dictionary<string, PropertyInfo> optionsByName, string[] validKeys)
    {
        if (OptionsByForeignName.TryGetValue(key, out var equivalentOption) && optionsByName.ContainsKey(equivalentOption))
        {
            return $". Use '{equivalentOption}' instead";
        }

        return $": {NearestName.FormatHint(key, validKeys)}";
    }

    private static bool IsEmpty(YamlNode node) => node is YamlScalar { Type: ScalarType.Null };
}
