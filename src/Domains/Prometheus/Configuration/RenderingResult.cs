namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <param name="Configuration">The rendered configuration, or null if rendering failed.</param>
public sealed record RenderingResult(ConfigMapping? Configuration, ImmutableArray<RenderingNote> Notes)
{
    /// <summary>The Secret and ConfigMap values that the configuration needs, whether or not they exist.</summary>
    public ImmutableArray<ValueUse> Uses { get; init; } = [];

    /// <summary>The configuration as YAML, or null if rendering failed.</summary>
    public string? Text => Configuration is null ? null : ConfigWriter.Write(Configuration);
}

/// <summary>A warning or error for the author of a manifest.</summary>
/// <param name="IsError">True for an error, which prevents the configuration from being rendered.</param>
/// <param name="Job">The job or section that the message refers to.</param>
public sealed record RenderingNote(bool IsError, string Job, string Message);
