using GitOpsOperator.Monitoring.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Live;

public static class PrometheusLimits
{
    /// <summary>
    /// The size in bytes at which a rule ConfigMap stops accepting new rule files. As in prometheus-operator, this size is half of the
    /// Kubernetes limit.
    /// </summary>
    public const int RuleMapBytes = 512 << 10;

    /// <summary>
    /// The maximum size of a rule ConfigMap in bytes. A rule file that grows remains in its ConfigMap until the ConfigMap exceeds this
    /// size. Kubernetes allows 1 MiB of data.
    /// </summary>
    public const int MaxRuleMapBytes = 1000 << 10;

    /// <summary>The maximum size of a configuration in bytes. Kubernetes allows 1 MiB of data in a Secret.</summary>
    public const int ConfigurationBytes = 1000 << 10;

    /// <summary>
    /// The maximum total size in bytes of all files of a Prometheus, counting each shard's configuration separately. The limit also applies
    /// when the stored last known good files are decompressed.
    /// </summary>
    public const int AllFilesBytes = 64 << 20;

    /// <summary>
    /// The fraction of <see cref="ConfigurationBytes"/> above which the operator warns about the configuration size. The warning applies
    /// only if the scrape jobs cannot be split into separate files without a restart.
    /// </summary>
    public const double WarningRatio = 0.7;

    /// <summary>
    /// The annotation that links a configuration Secret to the additional Secrets with its scrape jobs. The value is the number of those
    /// Secrets and their combined digest.
    /// </summary>
    public const string JobsAnnotation = "gitops-operator.dev/files-jobs";

    /// <summary>The annotation that holds the digest of the files that were written to a Secret or ConfigMap.</summary>
    public const string DigestAnnotation = ServerObjects.DigestAnnotation;

    /// <summary>
    /// The annotation that holds the generation marker, which changes each time the operator rewrites the files. The first write does not
    /// set this annotation.
    /// </summary>
    public const string GenerationAnnotation = "gitops-operator.dev/files-generation";
}
