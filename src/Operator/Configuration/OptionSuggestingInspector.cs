using System.Collections.Frozen;
using System.Runtime.Serialization;
using GitOpsOperator.Specs.Reading;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.TypeInspectors;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Rejects an unknown option and suggests the option that the user probably meant.</summary>
internal sealed class OptionSuggestingInspector(ITypeInspector inner) : TypeInspectorSkeleton, ITypeInspector
{
    /// <summary>Maps option names from other tools to the equivalent options of this operator.</summary>
    private static readonly FrozenDictionary<string, string> ForeignOptionNames = new Dictionary<string, string>
    {
        ["branch"] = "ref",
        ["revision"] = "ref",
        ["targetRevision"] = "ref",
    }.ToFrozenDictionary();

    public override string GetEnumName(Type enumType, string name) => inner.GetEnumName(enumType, name);

    public override string GetEnumValue(object enumValue) => inner.GetEnumValue(enumValue);

    public override bool HasParseMethod(Type type) => inner.HasParseMethod(type);

    public override object? Parse(string value, Type type) => inner.Parse(value, type);

    public override IEnumerable<IPropertyDescriptor> GetProperties(Type type, object? container) => inner.GetProperties(type, container);

    IPropertyDescriptor ITypeInspector.GetProperty(
        Type type,
        object? container,
        string name,
        bool ignoreUnmatched,
        bool caseInsensitivePropertyMatching
    )
    {
        var known = GetProperties(type, container).ToList();
        return known.Find(option => option.Name == name)
            ?? throw new SerializationException(
                ForeignOptionNames.TryGetValue(name, out var here) && known.Exists(option => option.Name == here)
                    ? $"unknown option '{name}'. Use '{here}' instead"
                    : $"unknown option '{name}': {NearestName.Hint(name, [.. known.Select(one => one.Name)])}"
            );
    }
}
