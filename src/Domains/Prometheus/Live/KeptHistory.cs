using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// The version and retention with which history was last kept. They are stored, since volumes outlive every pod and StatefulSet that could
/// be asked.
/// </summary>
public sealed record KeptHistory(PrometheusVersion Version, Retention Retention)
{
    public const string Annotation = "gitops-operator.dev/kept-history";

    /// <summary>Returns null where it says nothing that is understood. Agents have a version and no retention.</summary>
    public static KeptHistory? Read(string? annotation) =>
        annotation?.Split(' ', 2) is [var version, var retention]
        && PrometheusVersion.TryParse(version, out var by)
        && (retention.Length == 0 ? Retention.None : Retention.OfRuntime(retention)) is { } kept
            ? new(by, kept)
            : null;

    public string Write() => $"{Version} {Retention.Text}";
}
