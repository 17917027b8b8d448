namespace GitOpsOperator.Sandbox;

/// <summary>Options for starting a sandbox.</summary>
public sealed record SandboxOptions
{
    /// <summary>The directory for the sandbox's kubeconfigs, volumes and logs.</summary>
    public required string Directory { get; init; }

    /// <summary>The directory that scripts/binaries.sh populates.</summary>
    public required string Binaries { get; init; }

    /// <summary>
    /// Local .NET programs that pods can use as images. Each image name maps to a directory that contains an executable with the same name.
    /// </summary>
    public IReadOnlyDictionary<string, string> Programs { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// The directory of bare repositories to serve over HTTP inside and outside the sandbox. Null disables the Git server.
    /// </summary>
    public string? Repositories { get; init; }

    /// <summary>
    /// The directory that contains kube-apiserver, kube-controller-manager and etcd, for running a real control plane. Null selects the
    /// built-in API server and controllers.
    /// </summary>
    public string? KubeAssets { get; init; }

    /// <summary>
    /// The delay before pods see a change to a mounted ConfigMap or Secret. The default is zero, but a real kubelet can take about a
    /// minute.
    /// </summary>
    public TimeSpan ProjectionDelay { get; init; }

    /// <summary>
    /// The delay between a pod's start time and its appearance in DNS. In Kubernetes, a container can start before its DNS record exists.
    /// </summary>
    public TimeSpan NameDelay { get; init; }

    /// <summary>The delay between scheduling a pod and starting its first container. See <see cref="Faults.SlowStart"/>.</summary>
    public DelayRange StartDelay { get; init; } = DelayRange.None;

    /// <summary>How long new PVCs remain Pending. See <see cref="Faults.SlowStorage"/>.</summary>
    public DelayRange StorageDelay { get; init; } = DelayRange.None;

    /// <summary>How long the addresses of terminated pods drop packets. See <see cref="Faults.UnresponsiveAddresses"/>.</summary>
    public DelayRange AddressSilence { get; init; } = DelayRange.None;

    /// <summary>
    /// The ports on the host's 127.0.0.1 that are reachable at the same address inside the sandbox, for example for a Git provider or
    /// webhook receiver.
    /// </summary>
    public IReadOnlyList<int> Reach { get; init; } = [];
}
