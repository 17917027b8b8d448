namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// The range of Prometheus versions that support a setting. An unsupported setting is omitted with a warning, because Prometheus would
/// reject the whole file.
/// </summary>
/// <param name="Name">The key in the configuration.</param>
/// <param name="Until">The first version that no longer supports the setting, or null if the setting is still supported.</param>
public sealed record VersionGate(string Name, PrometheusVersion Since, PrometheusVersion? Until = null)
{
    public bool Supports(PrometheusVersion version)
    {
        var isBeforeRemoval = Until is null || version < Until;
        return version >= Since && isBeforeRemoval;
    }

    /// <summary>The range as text for messages, such as <c>3.4.0 or later</c>.</summary>
    public string Range => Until is { } until ? $"{Since} or later, but earlier than {until}" : $"{Since} or later";
}
