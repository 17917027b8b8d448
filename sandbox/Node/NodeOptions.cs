using System.Net;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox.Node;

/// <summary>The settings of one sandbox node.</summary>
internal sealed record NodeOptions
{
    /// <summary>The directory for volumes, logs and projected ConfigMaps.</summary>
    public required string Directory { get; init; }

    /// <summary>The directory that scripts/binaries.sh populates.</summary>
    public required string Binaries { get; init; }

    /// <summary>
    /// The node names. With three nodes, an evenly spread cluster of three or five members keeps quorum if one node fails.
    /// </summary>
    public static IReadOnlyList<string> Names { get; } = ["sandbox-1", "sandbox-2", "sandbox-3"];

    /// <summary>One of <see cref="Names"/>.</summary>
    public string Name { get; init; } = Names[0];

    /// <summary>The host's address on the pod bridge. The API server and the DNS server listen on it.</summary>
    public IPAddress Address { get; init; } = IPAddress.Parse("10.128.0.1");

    /// <summary>The node's address. The first node uses the host's address, and the other nodes use the following addresses.</summary>
    public IPAddress HostAddress
    {
        get
        {
            var bytes = Address.GetAddressBytes();
            bytes[^1] += (byte)Names.ToList().IndexOf(Name);
            return new IPAddress(bytes);
        }
    }

    /// <summary>The endpoint at which pods reach the API server.</summary>
    public IPEndPoint ApiEndpoint => new(Address, SandboxInside.ApiPort);

    public int PrefixLength { get; init; } = 16;

    public string Bridge { get; init; } = "sandbox0";

    /// <summary>
    /// The delay before the second restart of a container. It doubles with each further restart. A kubelet starts at 10 seconds and stops
    /// at 300.
    /// </summary>
    public TimeSpan RestartPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>See <see cref="SandboxOptions.ProjectionDelay"/>.</summary>
    public TimeSpan ProjectionDelay { get; init; }

    public TimeSpan RestartPauseMost { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The running time after which a container's restart delay is reset. The kubelet uses the same value.</summary>
    public TimeSpan RestartPauseForgotten { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The minimum time for which a deleted pod remains visible as terminating. A kubelet checks for exited containers once per second. If
    /// a pod were replaced faster, a polling client such as kubectl could miss the deletion.
    /// </summary>
    public TimeSpan EndNoticed { get; init; } = TimeSpan.FromSeconds(1);

    public string LogFolder(string @namespace, string pod) => Path.Combine(Directory, "logs", @namespace, pod);

    /// <summary>The directory for this node's volumes. Nodes do not share volumes.</summary>
    public string VolumesFolder => Path.Combine(Directory, "volumes", Name);

    public string VolumeFolder(string @namespace, string claim, string uid) => Path.Combine(VolumesFolder, @namespace, $"{claim}_{uid}");

    /// <summary>Returns the directory that holds the copy of a volume.</summary>
    public string CopyFolder(string volumeFolder) => Path.Combine(Directory, "copies", Path.GetFileName(volumeFolder));

    public string PodFolder(string uid) => Path.Combine(Directory, "pods", uid);
}
