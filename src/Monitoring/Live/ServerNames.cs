using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// The names of a cluster's Kubernetes objects. They match the names that prometheus-operator uses, so users keep their volumes when they
/// migrate.
/// </summary>
public abstract record ServerNames(ClusterKey Cluster)
{
    /// <summary>
    /// True if the configuration Secrets and ConfigMaps use alternative names, because objects of prometheus-operator already use the
    /// default names. Pods that prometheus-operator created keep reading the original objects until the pods restart. The original objects
    /// also remain intact in case the user migrates back.
    /// </summary>
    public bool UsesSeparateFileNames { get; init; }

    /// <summary>The name of the Service that all clusters of one kind share within a namespace.</summary>
    public abstract string GoverningService { get; }

    /// <summary>Returns the name of a shard's StatefulSet or DaemonSet.</summary>
    public abstract string GetShardName(int index);

    /// <summary>Returns the shard index for the name of a workload, or null if the name does not belong to this cluster.</summary>
    public virtual int? ParseShardIndex(string name) => name == GetShardName(0) ? 0 : null;

    /// <summary>Returns the name of the configuration Secret that a shard's pods mount.</summary>
    public abstract string GetSecretName(int shard);

    /// <summary>Returns the shard index for the name of a configuration Secret, or null if the name does not match.</summary>
    public virtual int? ParseSecretIndex(string name) => name == GetSecretName(0) ? 0 : null;

    /// <summary>Describes prometheus-operator as the manager of this kind of manifest.</summary>
    [JsonIgnore]
    public abstract OtherOperator Upstream { get; }

    /// <summary>The name of the Secret that stores the last known good state.</summary>
    public abstract string ConfirmedSecret { get; }

    /// <summary>The value of the <c>app.kubernetes.io/name</c> label.</summary>
    public abstract string Application { get; }

    /// <summary>The default name of the PVC template.</summary>
    public abstract string ClaimTemplate { get; }

    public string GetBudgetName(int shard) => GetShardName(shard);

    public string GetPodName(int shard, int ordinal) => string.Create(CultureInfo.InvariantCulture, $"{GetShardName(shard)}-{ordinal}");
}
