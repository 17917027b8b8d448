using System.Net;

namespace GitOpsOperator.Sandbox.Kube;

/// <summary>Options for running a real Kubernetes control plane.</summary>
public sealed record KubeOptions
{
    /// <summary>The directory that contains kube-apiserver, kube-controller-manager and etcd, as in KUBEBUILDER_ASSETS.</summary>
    public required string Assets { get; init; }

    /// <summary>The directory to create for data, keys and logs. Only its owner can read it.</summary>
    public required string Folder { get; init; }

    /// <summary>The endpoint that the API server listens on. Port 0 selects a free port.</summary>
    public IPEndPoint Endpoint { get; init; } = new(IPAddress.Loopback, 0);

    /// <summary>Additional host names and IP addresses for the server certificate, such as the address of a forwarder.</summary>
    public IReadOnlyList<string> CertificateNames { get; init; } = ["localhost", "127.0.0.1"];

    /// <summary>
    /// The controllers that kube-controller-manager runs. The list omits controllers that conflict with sandbox nodes. The volume binder is
    /// omitted because sandbox nodes bind PVCs. Controllers that delete the pods of a missing Node are also omitted.
    /// </summary>
    public IReadOnlyList<string> Controllers { get; init; } =
    [
        "namespace",
        "serviceaccount",
        "garbagecollector",
        "statefulset",
        "deployment",
        "replicaset",
        "daemonset",
        "disruption",
        "resourcequota",
        "endpoint",
        "endpointslice",
        "pvc-protection",
        "pv-protection",
    ];

    /// <summary>Admission plugins to disable, in addition to the plugins that are incompatible with sandbox nodes.</summary>
    public IReadOnlyList<string> DisabledAdmission { get; init; } = [];

    /// <summary>The maximum time to wait for the API server to respond.</summary>
    public TimeSpan StartDeadline { get; init; } = TimeSpan.FromMinutes(2);
}
