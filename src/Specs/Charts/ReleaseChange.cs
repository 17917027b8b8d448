using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Specs.Charts;

/// <summary>A Helm release whose chart or values differ between two revisions.</summary>
/// <param name="Source">The manifest that defines the release, such as <c>HelmRelease flux-system/monitoring</c>.</param>
/// <param name="Name">The release's name in Helm.</param>
/// <param name="Namespace">The namespace in which the chart is installed. Empty if Git does not determine it.</param>
/// <param name="Location">The location of the manifest after the change, or before it if the release is removed.</param>
public sealed record ReleaseChange(string Source, string Name, string Namespace, SourceLocation Location)
{
    /// <summary>The item of <see cref="NotChecked"/> that marks a changed input, whereas the other items can be unchanged.</summary>
    public const string UnreadValuesChange = "the change to the values that are secret or not in Git";

    /// <summary>The chart's name, or the last part of its path. Empty if the objects do not come from a known chart.</summary>
    public string Chart { get; init; } = "";

    /// <summary>The name of the HelmRelease or Application, without its kind and namespace.</summary>
    public string SourceName => Source.Split(' ', '/')[^1];

    /// <summary>True if the chart is known to install servers, or mentions such a chart as a dependency or an Application.</summary>
    public bool MayInstallServers { get; init; }

    /// <summary>False if neither version of the chart has a template for rules, routes or further releases.</summary>
    public bool MayRenderAlerts { get; init; } = true;

    /// <summary>The chart's repository, or an empty string if the chart is in Git or its source is unknown.</summary>
    public string ChartUrl { get; init; } = "";

    /// <summary>True if no download was tried, the chart needs no credentials, and its complete values do not mention monitoring.</summary>
    public bool IsUnreadApplication { get; init; }

    /// <summary>The changed templates of rules or routes that only the missing values could enable.</summary>
    public ImmutableArray<string> UnreadTemplates { get; init; } = [];

    /// <summary>Tells the release from its namesakes in a preview of several clusters.</summary>
    public DeploymentEnvironment Environment { get; init; } = DeploymentEnvironment.Unnamed;

    /// <summary>The output before the change. It is empty for a new release, and null if the release was not rendered.</summary>
    public ChartRendering? Before { get; init; }

    /// <summary>The previous <see cref="Source"/> if the manifest is renamed. Its deletion uninstalls the release.</summary>
    public string? FormerSource { get; init; }

    /// <summary>The output after the change. It is empty for a removed release, and null if the release was not rendered.</summary>
    public ChartRendering? After { get; init; }

    /// <summary>Why <see cref="Before"/> is null, with the fix and without a period.</summary>
    public string? BeforeFailure { get; init; }

    /// <summary>Why <see cref="After"/> is null, with the fix and without a period.</summary>
    public string? AfterFailure { get; init; }

    /// <summary>The first failure whose cause is temporary, such as a timeout of the chart's repository, or null.</summary>
    public string? TemporaryFailure { get; init; }

    /// <summary>False if the user has not enabled Helm, or has not permitted the chart's location.</summary>
    public bool IsEnabled { get; init; } = true;

    /// <summary>False if a failure is not the author's fault, because the release is removed or uses an unsupported option.</summary>
    public bool IsFixable { get; init; } = true;

    /// <summary>True if the release may belong to another environment, because the configured path does not include it.</summary>
    public bool IsOutsidePath { get; init; }

    /// <summary>True if the release was rendered without values that may apply, so its rules can differ from the real ones.</summary>
    public bool HasGuessedValues { get; init; }

    /// <summary>True if the chart renders Argo CD Applications that could not be followed.</summary>
    public bool HidesReleases { get; init; }

    /// <summary>The inputs that the output lacks, such as <c>the values in Secret monitoring/slack, which are not in Git</c>.</summary>
    public ImmutableArray<string> NotChecked { get; init; } = [];

    /// <summary>The files and folders that Helm or the definition of the release has read, from the repository's root.</summary>
    public ImmutableArray<string> Inputs { get; init; } = [];

    /// <summary>True if Flux or Argo CD applies a folder without Helm. The output then has only the objects of this operator.</summary>
    public bool IsKustomization { get; init; }

    /// <summary>False if Argo CD or a Flux Kustomization applies the output. They prune objects that Helm would keep.</summary>
    public bool IsInstalledByHelm => !IsKustomization && Source.Split(' ') is not ["Application" or "ApplicationSet", _];

    /// <summary>The new or edited objects that pods may need, unless they are in <see cref="After"/>.</summary>
    public ImmutableArray<Prerequisite> Prerequisites { get; init; } = [];

    public bool IsRendered() => Before is not null && After is not null;

    /// <summary>Returns true if the file defines the release, is one of its inputs, or is in a folder that is an input.</summary>
    public bool Reads(string path) =>
        Inputs
            .Add(Location.Path)
            .Any(input => input is "" or "." || $"{path}/".StartsWith($"{input.TrimEnd('/')}/", StringComparison.Ordinal));

    /// <summary>Guesses from names whether the release renders a server's object.</summary>
    public bool MaySupply(ClusterKey server) =>
        HidesReleases
            ? MayInstallServers
            : MayBeIn(server.Namespace) && (MayInstallServers || $"{server.Name}-".StartsWith($"{Name}-", StringComparison.Ordinal));

    public bool MayBeIn(string @namespace) => Namespace.Length == 0 || Namespace == @namespace;

    public string DescribeVersions() =>
        (Before?.Version, After?.Version) switch
        {
            ("", var version) => $"{Chart} {version} is installed",
            (var version, "") => $"{Chart} {version} is removed",
            (var before, var after) when before is null || before == after => $"{Chart} {after}".TrimEnd(),
            var (before, after) => $"{Chart} {before} → {after}",
        } + Environment.Suffix;
}

/// <param name="Version">The resolved version of the chart, or an empty string if the release does not exist.</param>
/// <param name="Objects">The rendered objects, without hooks and CRDs.</param>
public sealed record ChartRendering(string Version, ImmutableArray<ChartObject> Objects)
{
    /// <summary>The text that replaces a value that is not in Git. It is valid in names, host names and URLs.</summary>
    public const string UnknownValue = "value-not-in-git";

    public static readonly ChartRendering Empty = new("", []);
}
