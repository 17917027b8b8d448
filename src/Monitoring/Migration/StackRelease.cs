using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Monitoring.Migration;

/// <summary>The parts of one kube-prometheus-stack release that a migration depends on.</summary>
/// <param name="Servers">The release's Prometheus or PrometheusAgent, and its Alertmanager.</param>
/// <param name="RemainingServers">The servers that are not migrated and still need prometheus-operator.</param>
internal sealed partial record StackRelease(
    ReleaseName Name,
    ImmutableArray<ReleaseObject> Servers,
    ImmutableArray<ReleaseObject> RemainingServers,
    ImmutableArray<ReleaseObject> Objects
)
{
    public const string UpstreamChart = "kube-prometheus-stack";

    private const string ManualSteps = "To migrate without the chart, follow the manual steps in docs/monitoring/migration.md";

    /// <summary>The release name that <c>helm template</c> uses if none is specified.</summary>
    private const string PlaceholderName = "release-name";

    /// <summary>True if the objects come from the API server, so that servers outside the release are known too.</summary>
    public bool IsLive { get; init; }

    /// <summary>The result of <see cref="HelmOutput.FindChartPath"/>, or null if Helm's record of the release is unavailable.</summary>
    public ImmutableArray<string>? ChartPath { get; init; }

    /// <summary>The keys under which a parent chart nests the values of kube-prometheus-stack.</summary>
    public ImmutableArray<string> ValuesPrefix => [.. (ChartPath ?? []).Skip(1)];

    public string Chart => ValuesPrefix.IsEmpty ? MatchChartLabel(Servers[0]).Groups["name"].Value : ChartPath!.Value[0];

    /// <summary>The chart's version, or null for a parent chart. The label has an underscore in place of a plus sign.</summary>
    public string? ChartVersion => ValuesPrefix.IsEmpty ? MatchChartLabel(Servers[0]).Groups["version"].Value.Replace('_', '+') : null;

    /// <summary>The Deployment of prometheus-operator, or null if the release has none.</summary>
    public ReleaseObject? Operator => Objects.FirstOrDefault(IsOperatorDeployment);

    /// <summary>True if the servers take their specs from the chart's objects instead of Git.</summary>
    public bool FollowsChart { get; init; }

    public bool RemovesOperator => Operator is not null && RemainingServers.IsEmpty && !FollowsChart;

    /// <summary>Returns the sidecar's image if the chart passes it to prometheus-operator as a flag, instead of in the spec.</summary>
    public string? FindDefaultThanosImage(ReleaseObject server)
    {
        var thanos = server.Spec["thanos"];
        var usesDefaultImage = thanos.IsMapping && thanos["image"].NonEmptyText is null;
        return usesDefaultImage ? FindOperatorFlagValue("thanos-default-base-image") : null;
    }

    /// <param name="requestedName">The release that the user named, or null if the input must contain exactly one release.</param>
    /// <exception cref="CommandException">The objects do not contain a release that can be migrated.</exception>
    public static StackRelease Find(ImmutableArray<ReleaseObject> objects, ReleaseName? requestedName, bool isLive)
    {
        var chartServers = objects
            .Where(resource => resource is { IsServer: true, Release: not null } && MatchChartLabel(resource).Success)
            .ToList();
        ReleaseName[] releaseNames = [.. chartServers.Select(server => GetReleaseName(server, objects)).Distinct()];
        var releaseName = requestedName ?? GetSingleRelease(releaseNames);
        var serversWithAlertmanagerLast = chartServers
            .Where(server => server.Kind != ReleaseObject.ThanosRuler && BelongsToRelease(server, releaseName, isLive))
            .OrderBy(server => server.Kind == ReleaseObject.Alertmanager);
        ImmutableArray<ReleaseObject> servers = [.. serversWithAlertmanagerLast];
        if (servers.IsEmpty)
        {
            throw CreateNoServersException(releaseName, releaseNames);
        }

        ThrowIfNotConvertible(releaseName, servers);
        var remainingServers = objects.Where(resource => resource.IsServer && !servers.Contains(resource) && !IsPaused(resource));
        var releaseObjects = objects.Where(resource => BelongsToRelease(resource, releaseName, isLive));
        var release = new StackRelease(releaseName, servers, [.. remainingServers], [.. releaseObjects]) { IsLive = isLive };
        ThrowIfAlreadyConverted(release);
        return release;
    }

    private static CommandException CreateNoServersException(ReleaseName releaseName, ReleaseName[] foundReleases)
    {
        var otherReleases = foundReleases.Where(name => name != releaseName).ToList();
        var remediation =
            otherReleases.Count > 0 ? $"Set --release to one of these releases: {string.Join(", ", otherReleases)}" : ManualSteps;
        return new($"cannot find a Prometheus or Alertmanager of the release {releaseName}. {remediation}");
    }

    private static void ThrowIfAlreadyConverted(StackRelease release)
    {
        if (release.Operator is null && release.Servers.All(IsPaused))
        {
            throw new CommandException(
                $"the release {release.Name} is already paused and has no prometheus-operator, so a conversion would lose "
                    + "prometheus-operator's settings. Keep the files of the first conversion, or convert an earlier revision with "
                    + "helm get manifest --revision"
            );
        }
    }

    /// <summary>Returns the value of a prometheus-operator flag, or null if the flag is not set.</summary>
    public string? FindOperatorFlagValue(string flag)
    {
        var prefix = $"--{flag}=";
        var arguments = Operator is null ? [] : ListArguments(Operator);
        var flagArgument = arguments.LastOrDefault(argument => argument.StartsWith(prefix, StringComparison.Ordinal));
        return flagArgument?[prefix.Length..];
    }

    /// <summary>Returns the chart's NetworkPolicy for a server, or null if the policy is disabled.</summary>
    public ReleaseObject? FindNetworkPolicy(ReleaseObject server) =>
        Objects.FirstOrDefault(resource =>
            resource.Kind == ReleaseObject.NetworkPolicy && resource.Name.EndsWith($"-{server.Section}", StringComparison.Ordinal)
        );

    private static bool IsPaused(ReleaseObject server) => server.Spec["paused"].Boolean == true;

    /// <summary>A cluster can have releases with the same name in several namespaces. Helm's output has only one release.</summary>
    private static bool BelongsToRelease(ReleaseObject resource, ReleaseName release, bool isLive)
    {
        var assumedNamespace = isLive ? resource.Namespace : release.Namespace;
        return resource.Release == release.Name && (resource.ReleaseNamespace ?? assumedNamespace) == release.Namespace;
    }

    private static ReleaseName GetReleaseName(ReleaseObject server, ImmutableArray<ReleaseObject> objects)
    {
        // The chart can move Alertmanager to another namespace than the rest of the release.
        var mainObjects = objects.Where(resource =>
            IsOperatorDeployment(resource) || resource.Kind is ReleaseObject.Prometheus or ReleaseObject.PrometheusAgent
        );
        var mainObject = mainObjects.FirstOrDefault(resource => resource.Release == server.Release) ?? server;
        return new(server.ReleaseNamespace ?? mainObject.Namespace, server.Release!);
    }

    private static ReleaseName GetSingleRelease(ReleaseName[] releases) =>
        releases switch
        {
            [var release] => release,
            [] => throw new CommandException($"no Prometheus or Alertmanager has the labels of {UpstreamChart}. {ManualSteps}"),
            _ => throw new CommandException($"the input has several releases. Set --release to one of them: {string.Join(", ", releases)}"),
        };

    private static void ThrowIfNotConvertible(ReleaseName name, ImmutableArray<ReleaseObject> servers)
    {
        if (name.Name == PlaceholderName)
        {
            throw new CommandException(
                "the chart was rendered without a release name, so the names would not match the running servers. "
                    + "Run helm template with the name, namespace and values of your release, or use helm get manifest"
            );
        }

        if (servers.FirstOrDefault(server => !ReleaseName.IsValid(server.Name)) is { } invalidServer)
        {
            throw new CommandException($"{invalidServer}: invalid metadata.name. Use lowercase letters, digits, hyphens and dots");
        }

        if (servers.GroupBy(server => server.Section).FirstOrDefault(group => group.Count() > 1) is { } duplicates)
        {
            throw new CommandException(
                $"cannot convert {string.Join(" and ", duplicates)}, because the chart's values can pause only one of them. {ManualSteps}"
            );
        }
    }

    private static bool IsOperatorDeployment(ReleaseObject resource)
    {
        if (resource.Kind != ReleaseObject.Deployment)
        {
            return false;
        }

        return resource.GetLabel("app.kubernetes.io/component") == "prometheus-operator"
            || ListArguments(resource).Any(argument => argument.StartsWith("--prometheus-config-reloader=", StringComparison.Ordinal));
    }

    private static IEnumerable<string> ListArguments(ReleaseObject deployment) =>
        deployment.Spec["template"]["spec"]["containers"].Items.SelectMany(container => container["args"].Texts);

    private static Match MatchChartLabel(ReleaseObject resource) => ChartLabelRegex().Match(resource.GetLabel("chart") ?? "");

    [GeneratedRegex(@"\A(?<name>\w[-\w.]*?)-(?<version>v?[0-9]+\.[0-9]+\.[0-9]+[-\w.]*)\z")]
    private static partial Regex ChartLabelRegex();
}
