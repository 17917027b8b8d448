namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <param name="Files">The configuration, or null if rendering failed.</param>
/// <param name="Refusal">The reason why rendering failed, or null if it succeeded.</param>
public sealed record RenderedConfiguration(
    ConfigurationFiles? Files,
    string? Refusal,
    ImmutableArray<SelectedObject> Selection,
    ImmutableArray<string> Notes
) : RenderingOutcome(Refusal, Selection, Notes)
{
    /// <summary>
    /// A message that reports a missing base configuration, or null if the base configuration exists. Either its Secret or the
    /// configuration key can be missing. The operator then renders the default base configuration, which sends no notifications.
    /// </summary>
    public string? MissingBase { get; init; }

    /// <summary>
    /// The configuration rendered for the oldest running Alertmanager version. Null if that version can load <see cref="Files"/>.
    /// </summary>
    public ConfigurationFiles? ForRunningPods { get; init; }

    /// <summary>
    /// The selected AlertmanagerConfigs, merged into the last known good base configuration. Null while the current base configuration is
    /// usable.
    /// </summary>
    public ConfigurationFiles? Fallback { get; init; }

    public static readonly RenderedConfiguration None = new(null, "the configuration has not been rendered yet", [], []);
}
