using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// The Prometheus version that last wrote the data on the volumes, and the retention that was in effect. The operator records both because
/// volumes outlive pods and StatefulSets.
/// </summary>
public sealed record KeptHistory(PrometheusVersion Version, Retention Retention)
{
    public const string Annotation = "gitops-operator.dev/kept-history";

    /// <summary>
    /// Parses the annotation that stores the version and retention. Returns null if the annotation is missing or invalid. For agents, the
    /// annotation has a version but no retention.
    /// </summary>
    public static KeptHistory? Read(string? annotation)
    {
        if (annotation?.Split(' ', 2) is not [var versionText, var retentionText])
        {
            return null;
        }

        if (!PrometheusVersion.TryParse(versionText, out var version))
        {
            return null;
        }

        var retention = retentionText.Length == 0 ? Retention.None : Retention.FromRuntimeInfo(retentionText);
        return retention is null ? null : new(version, retention);
    }

    public string FormatAnnotation() => $"{Version} {Retention.Text}";
}
