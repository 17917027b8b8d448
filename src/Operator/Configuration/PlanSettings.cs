using System.Collections;
using System.IO.Enumeration;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Exports the settings that affect plans, in the format of the configuration file. The running operator serves these settings so that a
/// command on another machine produces the same plans. The paths of credential files are omitted.
/// </summary>
internal static class PlanSettings
{
    private static readonly HashSet<string> ExportedOperatorOptions =
    [
        "operatorId",
        "namespaces",
        "repositories",
        "timing",
        "limits",
        "alertPreview",
        "leaderElection",
        AppliedSource.Name,
    ];

    private static readonly HashSet<string> ExportedRepositoryOptions =
    [
        "name",
        "url",
        "formerUrls",
        "ref",
        "path",
        "render",
        "argoDestinations",
        "alsoRead",
        "mode",
        "allow",
        "maintenanceWindows",
        "waves",
        "stopAfterFailures",
        "writeBack",
        "statusBranch",
        "helm",
    ];

    /// <param name="isRepositoryVisible">Returns whether the viewer may see the repository with the given name.</param>
    /// <param name="viewerNamespaces">The namespaces in which the viewer sees clusters. Null if the viewer sees all repositories.</param>
    /// <param name="patterns">The patterns of the namespaces to which the viewer is limited, or null.</param>
    public static string RenderVisibleSettings(
        OperatorConfiguration configuration,
        Predicate<string> isRepositoryVisible,
        IReadOnlySet<string>? viewerNamespaces = null,
        IList<string>? patterns = null
    )
    {
        var visibleRepositories = configuration.Repositories.Where(repository => isRepositoryVisible(repository.Name)).ToList();
        var visibleNamespaces = configuration.Namespaces.Where(name =>
            patterns is null
                ? viewerNamespaces is null || viewerNamespaces.Contains(name) || IsExplicitlyAllowed(visibleRepositories, name)
                : MatchesAny(patterns, name)
        );
        var visibleSettings = new OperatorConfiguration(configuration.Modules)
        {
            OperatorId = configuration.OperatorId,
            Namespaces = [.. visibleNamespaces],
            Timing = configuration.Timing,
            Limits = configuration.Limits,
            AlertPreview = configuration.AlertPreview,
            ImageLookup = configuration.ImageLookup,
            Repositories = visibleRepositories,
            AppliedObjects = isRepositoryVisible(AppliedSource.Name) ? HideOtherTenants(configuration.AppliedObjects, patterns) : new(),

            // These options locate the ConfigMap in which the operator records its rollouts.
            LeaderElection = new() { Namespace = configuration.LeaseKey.Namespace, Name = configuration.LeaderElection.Name },
        };
        var root = ExportSection(visibleSettings);
        foreach (var (name, options) in configuration.WorkloadSections)
        {
            root.Add(name, ExportSection(options));
        }

        return ConfigWriter.Write(root);
    }

    /// <summary>
    /// Returns true if a pattern in the <c>allow.namespaces</c> of any repository matches the namespace. The catch-all pattern <c>*</c> is
    /// ignored.
    /// </summary>
    private static bool IsExplicitlyAllowed(List<RepositoryConfiguration> repositories, string @namespace)
    {
        var patterns = repositories.SelectMany(repository => repository.Allow.Namespaces);
        return MatchesAny(patterns.Where(pattern => pattern.Trim('*').Length > 0), @namespace);
    }

    /// <summary>All applied tenants share one policy, whose <c>namespaces</c> would list the other tenants.</summary>
    private static AppliedObjectsConfiguration HideOtherTenants(AppliedObjectsConfiguration applied, IList<string>? patterns)
    {
        var allowed = applied.Allow.Namespaces;
        if (patterns is null || allowed is ["*"])
        {
            return applied;
        }

        var visible = allowed.Where(name => MatchesAny(patterns, name)).Union(patterns.Where(name => MatchesAny(allowed, name))).ToList();
        return visible.Count == 0 ? new() : applied.WithNamespaces(visible);
    }

    private static bool MatchesAny(IEnumerable<string> patterns, string name) =>
        patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));

    private static ConfigMapping ExportSection(object section)
    {
        var mapping = new ConfigMapping();
        foreach (var (name, option) in ConfigurationBinder.ListOptions(section.GetType()))
        {
            if (IsExported(section, name) && option.GetValue(section) is { } value)
            {
                mapping.Add(name, ExportValue(value));
            }
        }

        return mapping;
    }

    private static bool IsExported(object section, string option) =>
        section switch
        {
            OperatorConfiguration settings when option == "imageLookup" => !settings.ImageLookup.IsDefault,
            // An explicit "true" would override the variable with which a command turns the lookup off.
            ImageLookupConfiguration lookup when option == "enabled" => !lookup.Enabled,
            AppliedObjectsConfiguration => option is not "impersonate",
            OperatorConfiguration => ExportedOperatorOptions.Contains(option),
            RepositoryConfiguration repository when option == "pullRequests" => repository.PullRequests is { PassingVerdicts.Count: > 0 },
            PullRequestConfiguration => option is "passingVerdicts",
            RepositoryConfiguration => ExportedRepositoryOptions.Contains(option),
            ChartLocationConfiguration => option is "url",
            LeaderElectionConfiguration => option is "namespace" or "name",
            _ => true,
        };

    private static ConfigNode ExportValue(object value) =>
        value switch
        {
            string text => text,
            bool flag => flag,
            TimeSpan duration => Duration.Format(duration),
            Enum choice => ConfigurationBinder.ToCamelCase($"{choice}"),
            IFormattable number => new ConfigScalar(number.ToString(null, CultureInfo.InvariantCulture), isText: false),
            IDictionary<string, string> labels => ConfigMapping.FromTexts(labels),
            IEnumerable list => new ConfigSequence(list.Cast<object>().Select(ExportValue)),
            _ => ExportSection(value),
        };
}
