using System.Collections;
using System.Text.Json;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.TypeInspectors;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Keeps an option's default if its key has no value in the YAML file. Without this class, an empty numeric option would become 0, which
/// means "unlimited". An empty list entry is an error.
/// </summary>
internal sealed class EmptyValues(ITypeInspector inner) : TypeInspectorSkeleton
{
    public override string GetEnumName(Type enumType, string name) => inner.GetEnumName(enumType, name);

    public override string GetEnumValue(object enumValue) => inner.GetEnumValue(enumValue);

    public override bool HasParseMethod(Type type) => inner.HasParseMethod(type);

    public override object? Parse(string value, Type type) => inner.Parse(value, type);

    public override IEnumerable<IPropertyDescriptor> GetProperties(Type type, object? container) =>
        inner.GetProperties(type, container).Select(property => new KeepsDefault(property));

    /// <summary>Returns an error for each empty list entry, including the path of the entry.</summary>
    public static IEnumerable<string> InLists(object options, string where = "")
    {
        foreach (var property in options.GetType().GetProperties().Where(property => property.CanWrite))
        {
            var value = property.GetValue(options);
            var name = $"{where}{JsonNamingPolicy.CamelCase.ConvertName(property.Name)}";
            var found = value switch
            {
                null or string => [],
                IEnumerable list => list.Cast<object?>().SelectMany((entry, index) => InEntry(entry, $"{name}[{index}]")),
                _ when IsSection(value) => InLists(value, $"{name}."),
                _ => [],
            };
            foreach (var error in found)
            {
                yield return error;
            }
        }
    }

    private static IEnumerable<string> InEntry(object? entry, string where)
    {
        if (entry is null)
        {
            return [$"{where}: the list entry is empty. Remove the entry or specify a value"];
        }

        return IsSection(entry) ? InLists(entry, $"{where}.") : [];
    }

    private static bool IsSection(object value) =>
        value.GetType() is { IsValueType: false, Namespace: { } room } && room.StartsWith(nameof(GitOpsOperator), StringComparison.Ordinal);

    private sealed class KeepsDefault(IPropertyDescriptor inner) : IPropertyDescriptor
    {
        public string Name => inner.Name;

        /// <summary>The nullable form of the property's type, so that the deserializer preserves null.</summary>
        public Type Type =>
            inner.Type.IsValueType && Nullable.GetUnderlyingType(inner.Type) is null
                ? typeof(Nullable<>).MakeGenericType(inner.Type)
                : inner.Type;

        public bool AllowNulls => true;

        public bool CanWrite => inner.CanWrite;

        public Type? TypeOverride
        {
            get => inner.TypeOverride;
            set => inner.TypeOverride = value;
        }

        public int Order
        {
            get => inner.Order;
            set => inner.Order = value;
        }

        public ScalarStyle ScalarStyle
        {
            get => inner.ScalarStyle;
            set => inner.ScalarStyle = value;
        }

        public bool Required => inner.Required;

        public Type? ConverterType => inner.ConverterType;

        public T? GetCustomAttribute<T>()
            where T : Attribute => inner.GetCustomAttribute<T>();

        public IObjectDescriptor Read(object target) => inner.Read(target);

        public void Write(object target, object? value)
        {
            if (value is not null)
            {
                inner.Write(target, value);
            }
            else if (inner.GetCustomAttribute<PresentWhenEmptyAttribute>() is not null)
            {
                inner.Write(target, Activator.CreateInstance(inner.Type));
            }
        }
    }
}

/// <summary>
/// Marks an optional security section that must not be disabled by accident. If the section's key has no value in the YAML file, the
/// section still counts as present. As a result, validation reports the section's required options as missing.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class PresentWhenEmptyAttribute : Attribute;
