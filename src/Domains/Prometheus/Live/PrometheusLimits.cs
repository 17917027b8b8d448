namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Figures and keys that writing and reading of a Prometheus' objects share.</summary>
public static class PrometheusLimits
{
    /// <summary>Bytes of rule files in one ConfigMap, for new ones: half of what Kubernetes takes, as upstream.</summary>
    public const int RuleMapBytes = 512 << 10;

    /// <summary>
    /// Bytes up to which files stay in their ConfigMap when they grow. Kubernetes takes 1 MiB of values.
    /// </summary>
    public const int MaxRuleMapBytes = 1000 << 10;

    /// <summary>Bytes of a configuration: Kubernetes takes 1 MiB of values in a Secret.</summary>
    public const int ConfigurationBytes = 1000 << 10;

    /// <summary>
    /// Bytes of all files of a Prometheus, each shard's configuration counted by itself: as many as are unpacked when they are read back.
    /// </summary>
    public const int AllFilesBytes = 64 << 20;

    /// <summary>Part of <see cref="ConfigurationBytes"/> from which on a release that cannot have more is warned of.</summary>
    public const double WarnedShare = 0.7;

    /// <summary>On a configuration: how many Secrets of jobs belong to it, and a digest of theirs.</summary>
    public const string JobsAnnotation = "gitops-operator.dev/files-jobs";

    /// <summary>Digest of the files that a Secret or ConfigMap was written with.</summary>
    public const string DigestAnnotation = "gitops-operator.dev/files-digest";

    /// <summary>Which writing of them it is; absent on the first.</summary>
    public const string GenerationAnnotation = "gitops-operator.dev/files-generation";
}
