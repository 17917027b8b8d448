namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Defines the size limits and annotation keys that are used to write and read the objects of a Prometheus.</summary>
public static class PrometheusLimits
{
    /// <summary>
    /// The size in bytes up to which new rule files are added to a ConfigMap. As in prometheus-operator, it is half of the Kubernetes
    /// limit.
    /// </summary>
    public const int RuleMapBytes = 512 << 10;

    /// <summary>The size in bytes up to which growing rule files remain in their ConfigMap. Kubernetes allows 1 MiB of data.</summary>
    public const int MaxRuleMapBytes = 1000 << 10;

    /// <summary>The maximum size of a configuration in bytes. Kubernetes allows 1 MiB of data in a Secret.</summary>
    public const int ConfigurationBytes = 1000 << 10;

    /// <summary>
    /// The maximum total size in bytes of all files of a Prometheus, counting each shard's configuration separately. It also limits
    /// decompression of the stored files.
    /// </summary>
    public const int AllFilesBytes = 64 << 20;

    /// <summary>
    /// The fraction of <see cref="ConfigurationBytes"/> above which the operator warns if the jobs cannot be split into separate files.
    /// </summary>
    public const double WarnedShare = 0.7;

    /// <summary>The annotation on a configuration Secret that holds the number of its job Secrets and their combined digest.</summary>
    public const string JobsAnnotation = "gitops-operator.dev/files-jobs";

    /// <summary>The annotation that holds the digest of the files that were written to a Secret or ConfigMap.</summary>
    public const string DigestAnnotation = "gitops-operator.dev/files-digest";

    /// <summary>The annotation that holds the generation of the files. It is absent after the first write.</summary>
    public const string GenerationAnnotation = "gitops-operator.dev/files-generation";
}
