using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>
/// The JSON format of specs and cluster records. An optional property is omitted while it has its type's default value, so adding a
/// property does not change the records of clusters that do not use it.
/// </summary>
internal static class EtcdJsonOptions
{
    /// <summary>The format without indentation, for command-line arguments.</summary>
    public static readonly JsonSerializerOptions Compact = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { OmitPropertiesWithDefaultValues } },
    };

    /// <summary>The format of the cluster record. Relaxed escaping is safe, because the record is never embedded in HTML.</summary>
    public static readonly JsonSerializerOptions Record = new(Compact)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private static void OmitPropertiesWithDefaultValues(JsonTypeInfo type)
    {
        var isPartOfEtcdRecord = type.Type.Assembly == typeof(EtcdJsonOptions).Assembly || type.Type == typeof(PodSettings);
        if (!isPartOfEtcdRecord)
        {
            return;
        }

        foreach (var property in type.Properties.Where(IsOptional))
        {
            var defaultValue = property.PropertyType.IsValueType ? Activator.CreateInstance(property.PropertyType) : null;
            property.ShouldSerialize = (_, value) => !Equals(value, defaultValue);
        }
    }

    private static bool IsOptional(JsonPropertyInfo property) =>
        property is { Set: not null, IsRequired: false, AssociatedParameter: null } && !IsAlwaysStored(property);

    private static bool IsAlwaysStored(JsonPropertyInfo property) =>
        property.AttributeProvider?.IsDefined(typeof(AlwaysStoredAttribute), inherit: false) ?? false;
}

/// <summary>
/// Marks a property that <see cref="EtcdJsonOptions"/> writes even if it has its type's default value. A property needs this attribute
/// if it is initialized to another value, or if earlier releases always wrote it.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class AlwaysStoredAttribute : Attribute;
