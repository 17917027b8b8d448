using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>What the documents come to.</summary>
/// <param name="Files">Null where nothing can be made of them.</param>
/// <param name="Refusal">Why not.</param>
/// <param name="Selection">Of each AlertmanagerConfig whether it is in, and why.</param>
/// <param name="Notes">What an author should know.</param>
public sealed record RenderedConfiguration(
    ConfigurationFiles? Files,
    string? Refusal,
    ImmutableArray<SelectedConfig> Selection,
    ImmutableArray<string> Notes
)
{
    /// <summary>What is missing that the base is made from, so that it tells nobody of alerts; null where nothing is.</summary>
    public string? MissingBase { get; init; }

    /// <summary>The same for the oldest release that runs. Null where <see cref="Files"/> are for that.</summary>
    public ConfigurationFiles? ForWhatRuns { get; init; }

    /// <summary>The same AlertmanagerConfigs in the base that was last at work. Null while the base of now can be used.</summary>
    public ConfigurationFiles? Fallback { get; init; }

    public static readonly RenderedConfiguration None = new(null, "nothing has been rendered yet", [], []);
}

/// <summary>One AlertmanagerConfig, and whether this Alertmanager has it.</summary>
/// <param name="Name"><c>AlertmanagerConfig NAMESPACE/NAME</c>.</param>
/// <param name="Place">File and line in git, or that it is in the cluster.</param>
public sealed record SelectedConfig(string Name, string Place, bool IsIn, string Reason)
{
    /// <summary>What has become of one with a fault; null where it has none.</summary>
    public string? LeftOut { get; init; }
}
