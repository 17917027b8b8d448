using System.IO.Enumeration;
using GitOpsOperator.Reconcile.Modules;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;
using YamlDotNet.Serialization.TypeInspectors;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// The part of a configuration that plans depend on, in the form of the configuration file. The running operator serves it, so that a
/// command on another machine plans with the same settings. It names no file with credentials.
/// </summary>
internal static class PlanSettings
{
    private static readonly HashSet<string> OfOperator = ["operatorId", "namespaces", "repositories", "timing", "limits"];

    private static readonly HashSet<string> OfRepository =
    [
        "name",
        "url",
        "formerUrls",
        "ref",
        "path",
        "alsoRead",
        "mode",
        "allow",
        "maintenanceWindows",
        "waves",
        "stopAfterFailures",
        "writeBack",
        "statusBranch",
    ];

    /// <summary>Writes the settings as YAML.</summary>
    /// <param name="shows">Whether whoever asks may see a repository, by its name.</param>
    /// <param name="namespaces">Those in which whoever asks sees clusters. Null for whoever sees all repositories.</param>
    public static string Write(OperatorConfiguration configuration, Predicate<string> shows, IReadOnlySet<string>? namespaces = null)
    {
        var repositories = configuration.Repositories.Where(repository => shows(repository.Name)).ToList();
        var shown = new OperatorConfiguration(configuration.Modules)
        {
            OperatorId = configuration.OperatorId,
            Namespaces =
            [
                .. configuration.Namespaces.Where(name =>
                    namespaces is null || namespaces.Contains(name) || repositories.Any(repository => IsNamedBy(repository, name))
                ),
            ],
            Timing = configuration.Timing,
            Limits = configuration.Limits,
            Repositories = repositories,
        };
        var sections = configuration.Modules.Select(module => module.Options).OfType<DomainOptions>().Select(options => options.Section);
        return new SerializerBuilder()
            .WithNamingConvention(CamelCaseNamingConvention.Instance)
            .WithTypeConverter(new DurationConverter())
            .WithTypeInspector(inner => new Selection(new DomainSections(inner, () => configuration.Modules), [.. OfOperator, .. sections]))
            .ConfigureDefaultValuesHandling(DefaultValuesHandling.OmitNull)
            .DisableAliases()
            .Build()
            .Serialize(shown);
    }

    /// <summary>Returns whether a repository is given a namespace by name, and not only by being allowed all.</summary>
    private static bool IsNamedBy(RepositoryConfiguration repository, string @namespace) =>
        repository.Allow.Namespaces.Any(pattern =>
            pattern.Trim('*').Length > 0 && FileSystemName.MatchesSimpleExpression(pattern, @namespace, ignoreCase: false)
        );

    /// <summary>Leaves out what is not for others.</summary>
    private sealed class Selection(ITypeInspector inner, HashSet<string> ofOperator) : TypeInspectorSkeleton
    {
        public override string GetEnumName(Type enumType, string name) => inner.GetEnumName(enumType, name);

        public override string GetEnumValue(object enumValue) => inner.GetEnumValue(enumValue);

        public override bool HasParseMethod(Type type) => inner.HasParseMethod(type);

        public override object? Parse(string value, Type type) => inner.Parse(value, type);

        public override IEnumerable<IPropertyDescriptor> GetProperties(Type type, object? container)
        {
            var all = inner.GetProperties(type, container);
            if (type == typeof(OperatorConfiguration))
            {
                return all.Where(option => ofOperator.Contains(option.Name));
            }

            return type == typeof(RepositoryConfiguration) ? all.Where(option => OfRepository.Contains(option.Name)) : all;
        }
    }
}
