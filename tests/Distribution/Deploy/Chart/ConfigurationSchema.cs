using System.Collections.ObjectModel;
using System.Reflection;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Distribution.Tests.Deploy.Chart;

/// <summary>
/// Generates a JSON schema from the configuration types, so that Helm rejects unknown options that would prevent the operator from
/// starting. Like the operator, the schema accepts null values.
/// </summary>
internal static class ConfigurationSchema
{
    private static readonly Type[] Lists = [typeof(IList<>), typeof(Collection<>)];

    private static readonly DomainOptions[] Domains =
    [
        .. new OperatorConfiguration().Modules.Select(module => module.Options).OfType<DomainOptions>(),
    ];

    private static readonly DocComments Comments = new(
        Domains
            .Select(domain => domain.Values.GetType())
            .Append(typeof(OperatorConfiguration))
            .Append(typeof(GitOpsOperator.Sync.Git.RepositoryLimits))
            .Select(type => type.Assembly)
    );

    public static JsonObject Write()
    {
        var schema = Section(typeof(OperatorConfiguration));
        schema["type"] = "object";
        foreach (var domain in Domains)
        {
            schema["properties"]![domain.Section] = Section(domain.Values.GetType());
        }

        return schema;
    }

    private static JsonObject Section(Type type)
    {
        var properties = new JsonObject();
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite))
        {
            var schema = Value(property.PropertyType);
            if (Comments.Summary(property) is { Length: > 0 } words)
            {
                schema["description"] = words;
            }

            properties[JsonNamingPolicy.CamelCase.ConvertName(property.Name)] = schema;
        }

        return new()
        {
            ["type"] = Or("object"),
            ["additionalProperties"] = false,
            ["properties"] = properties,
        };
    }

    private static JsonObject Value(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return type switch
        {
            _ when type == typeof(bool) => new() { ["type"] = Or("boolean") },
            _ when type == typeof(int) || type == typeof(long) => new() { ["type"] = Or("integer") },
            _ when type == typeof(string) => new() { ["type"] = Or("string") },
            _ when type == typeof(TimeSpan) => new() { ["type"] = Or("string"), ["pattern"] = "^([0-9]+(d|h|m|s|ms))+$" },
            { IsEnum: true } => new()
            {
                ["enum"] = new JsonArray([
                    .. Enum.GetNames(type).Select(name => (JsonNode)JsonNamingPolicy.CamelCase.ConvertName(name)),
                    null,
                ]),
            },
            { IsGenericType: true } when Lists.Contains(type.GetGenericTypeDefinition()) => new()
            {
                ["type"] = Or("array"),
                ["items"] = Value(type.GetGenericArguments()[0]),
            },
            _ when type == typeof(IDictionary<string, string>) => new()
            {
                ["type"] = Or("object"),
                ["additionalProperties"] = new JsonObject { ["type"] = "string" },
            },
            { IsValueType: false, IsGenericType: false } => Section(type),
            _ => throw new InvalidOperationException($"There is no schema for {type}, which the configuration has"),
        };
    }

    private static JsonArray Or(string type) => [type, "null"];
}
