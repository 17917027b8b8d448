using System.Security.Cryptography;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Election;
using k8s;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Leader election: of several replicas only the one that holds a Lease is active.</summary>
public sealed class LeaderElectionConfiguration
{
    private static readonly TimeSpan UsualRetryPeriod = TimeSpan.FromSeconds(2);

    private TimeSpan? _retryPeriod;

    /// <summary>Default: in a pod yes, elsewhere no.</summary>
    public bool? Enabled { get; set; }

    /// <summary>Namespace of the Lease; empty: that of the pod, or <c>default</c>.</summary>
    public string Namespace { get; set; } = "";

    /// <summary>Name of the Lease; empty: <c>gitops-operator-ID</c>, so that two operators with different ids never contend.</summary>
    public string Name { get; set; } = "";

    /// <summary>Another replica takes over when the Lease was not renewed for this long.</summary>
    public TimeSpan LeaseDuration { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// A replica that could not renew for this long does nothing more; at least 3 s less than <see cref="LeaseDuration"/>.
    /// </summary>
    public TimeSpan RenewDeadline { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Time between two polls of the Lease by a standby; where it is not given, at most half of <c>renewDeadline</c>.</summary>
    public TimeSpan RetryPeriod
    {
        get => _retryPeriod ?? (LongestRetryPeriod < UsualRetryPeriod ? LongestRetryPeriod : UsualRetryPeriod);
        set => _retryPeriod = value;
    }

    internal TimeSpan LongestRetryPeriod => RenewDeadline / 2;

    /// <summary>
    /// Namespace and name of what replicas of one operator share: the Lease, and the ConfigMap by which they are stopped.
    /// </summary>
    /// <param name="shard">The part of the clusters that these replicas manage. Null for what all shards hold together.</param>
    internal (string Namespace, string Name) SharedObject(string operatorId, string kubeconfig, Shard? shard = null) =>
        (
            Namespace.Length > 0 ? Namespace : FindPodNamespace(kubeconfig) ?? "default",
            (shard ?? Shard.Whole).InstanceOf(Name.Length > 0 ? Name : $"gitops-operator-{operatorId}")
        );

    /// <returns>Null where this process acts without being elected.</returns>
    internal LeaseTerms? Terms(string operatorId, string kubeconfig, Shard? shard = null)
    {
        if (!(Enabled ?? IsInPod(kubeconfig)))
        {
            return null;
        }

        var (@namespace, name) = SharedObject(operatorId, kubeconfig, shard);
        return new(
            @namespace,
            name,
            $"{Environment.MachineName}_{RandomNumberGenerator.GetHexString(8, lowercase: true)}",
            LeaseDuration,
            RenewDeadline,
            RetryPeriod
        )
        {
            PodNamespace = FindPodNamespace(kubeconfig),
        };
    }

    /// <summary>Returns the namespace of the program's pod. Null if it runs in none of the cluster that it looks at.</summary>
    internal static string? FindPodNamespace(string kubeconfig) =>
        IsInPod(kubeconfig) ? KubernetesClientConfiguration.InClusterConfig().Namespace : null;

    /// <summary>Whether the program runs in a pod of the cluster that it looks at, and no kubeconfig names another one.</summary>
    internal static bool IsInPod(string kubeconfig) =>
        kubeconfig.Length == 0 && KubernetesClientConfiguration.IsInCluster() && KubeconfigFiles.Existing.IsEmpty;
}
