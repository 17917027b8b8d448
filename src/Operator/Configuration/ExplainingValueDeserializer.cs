using System.Collections;
using GitOpsOperator.Specs.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Replaces a conversion error with a message that describes the option's valid values.</summary>
/// <param name="inner">The deserializer for scalar values.</param>
internal sealed class ExplainingValueDeserializer(INodeDeserializer inner) : INodeDeserializer
{
    public bool Deserialize(
        IParser reader,
        Type expectedType,
        Func<IParser, Type, object?> nestedObjectDeserializer,
        out object? value,
        ObjectDeserializer rootDeserializer
    )
    {
        if (reader.Current is not Scalar scalar)
        {
            return inner.Deserialize(reader, expectedType, nestedObjectDeserializer, out value, rootDeserializer);
        }

        try
        {
            return inner.Deserialize(reader, expectedType, nestedObjectDeserializer, out value, rootDeserializer);
        }
        catch (Exception error)
            when (error is YamlException or ArgumentException or FormatException or InvalidCastException or OverflowException)
        {
            throw new YamlException(scalar.Start, scalar.End, $"invalid value {DisplayText.Quoted(scalar.Value)}. {Allowed(expectedType)}");
        }
    }

    /// <summary>
    /// Rejects a list or mapping if the option expects a different YAML node type. This check runs before the other deserializers and does
    /// not consume input.
    /// </summary>
    internal sealed class Forms : INodeDeserializer
    {
        public bool Deserialize(
            IParser reader,
            Type expectedType,
            Func<IParser, Type, object?> nestedObjectDeserializer,
            out object? value,
            ObjectDeserializer rootDeserializer
        )
        {
            value = null;
            var isTaken = reader.Current switch
            {
                SequenceStart => IsList(expectedType),
                MappingStart => !IsList(expectedType) && !IsSingle(expectedType),
                _ => true,
            };
            return isTaken
                ? false
                : throw new YamlException(
                    reader.Current!.Start,
                    reader.Current.End,
                    $"unexpected {(reader.Current is SequenceStart ? "list" : "mapping")}. {Allowed(expectedType)}"
                );
        }
    }

    private static bool IsList(Type type) =>
        type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable)) && !type.IsAssignableTo(typeof(IDictionary<string, string>));

    private static bool IsSingle(Type type) => type.IsValueType || type == typeof(string);

    private static string Allowed(Type expected)
    {
        var type = Nullable.GetUnderlyingType(expected) ?? expected;
        if (type == typeof(bool))
        {
            return "Specify true or false";
        }

        if (type.IsEnum)
        {
            return $"Valid values: {string.Join(", ", Enum.GetNames(type).Select(CamelCaseNamingConvention.Instance.Apply))}";
        }

        if (type.IsPrimitive)
        {
            return "Specify a number";
        }

        if (IsSingle(type))
        {
            return "Specify a single value";
        }

        if (IsList(type))
        {
            return "Specify a list";
        }

        return type.IsAssignableTo(typeof(IEnumerable))
            ? "Specify a mapping of names to values"
            : $"Specify a mapping with any of these keys: {string.Join(", ", OptionsOf(type).Order(StringComparer.Ordinal))}";
    }

    private static IEnumerable<string> OptionsOf(Type section) =>
        section.GetProperties().Where(option => option.CanWrite).Select(option => CamelCaseNamingConvention.Instance.Apply(option.Name));
}
