namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

/// <summary>The last known good jobs of a monitor whose current manifest cannot be used.</summary>
/// <param name="Kind">The monitor's kind, such as <c>ServiceMonitor</c>.</param>
/// <param name="Name">The monitor's name, in the format <c>namespace/name</c>.</param>
/// <param name="Assets">The names and contents of the certificate and key files that the jobs refer to.</param>
public sealed record KeptMonitor(
    string Kind,
    string Name,
    ImmutableArray<ConfigMapping> Jobs,
    ImmutableSortedDictionary<string, string> Assets
)
{
    public string FullName => $"{Kind} {Name}";

    public KeptMonitor WithMaskedSecrets() => this with { Jobs = [.. Jobs.Select(job => (ConfigMapping)ConfigurationSecrets.Mask(job))] };
}
