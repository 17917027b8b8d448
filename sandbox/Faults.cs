namespace GitOpsOperator.Sandbox;

/// <param name="OfNode">Whether the fault applies to a node instead of a pod.</param>
/// <param name="Lasts">Whether the fault requires a delay in seconds. The delay applies until it is changed.</param>
public sealed record FaultKind(string Name, string Description, bool OfNode = false, bool Lasts = false);

/// <summary>The faults that can be injected into a sandbox.</summary>
public static class Faults
{
    public static readonly FaultKind Kill = new("kill", "Send SIGKILL to the pod's containers");
    public static readonly FaultKind Wipe = new("wipe", "Kill the pod's containers and erase its volumes before the containers restart");
    public static readonly FaultKind Stop = new("stop", "Pause the pod's containers with SIGSTOP. Undo with continue");
    public static readonly FaultKind Continue = new("continue", "Resume the containers that the stop fault paused");
    public static readonly FaultKind Partition = new(
        "partition",
        "Drop all traffic to and from the pod. With --from, drop only the packets that it sends to that address. Undo with heal"
    );
    public static readonly FaultKind Heal = new("heal", "Remove all partition and slow-disk faults from the pod");
    public static readonly FaultKind CopyVolume = new(
        "copy-volume",
        "Copy the pod's volumes, like a disk snapshot. Replaces any previous copy"
    );
    public static readonly FaultKind OldVolume = new(
        "old-volume",
        "Kill the pod's containers and restore the copy from copy-volume before the containers restart"
    );
    public static readonly FaultKind SlowDisk = new(
        "slow-disk",
        "Delay each of the pod's fsync calls by --seconds. Undo with heal or --seconds 0",
        Lasts: true
    );
    public static readonly FaultKind NodeDown = new("node-down", "Fail a node and all its pods. Undo with node-up", OfNode: true);
    public static readonly FaultKind NodeUp = new("node-up", "Restore a node after node-down", OfNode: true);

    public static readonly FaultKind SlowStart = new(
        "slow-start",
        "Delay the start of new pods on a node by --seconds. Undo with --seconds 0",
        OfNode: true,
        Lasts: true
    );
    public static readonly FaultKind SlowStorage = new(
        "slow-storage",
        "Keep new PVCs on a node Pending for --seconds, which delays their pods. Undo with --seconds 0",
        OfNode: true,
        Lasts: true
    );
    public static readonly FaultKind UnresponsiveAddresses = new(
        "silent-addresses",
        "After a pod on a node terminates, drop packets to its IP address for --seconds. Undo with --seconds 0",
        OfNode: true,
        Lasts: true
    );

    public static readonly IReadOnlyList<FaultKind> All =
    [
        Kill,
        Wipe,
        Stop,
        Continue,
        Partition,
        Heal,
        CopyVolume,
        OldVolume,
        SlowDisk,
        NodeDown,
        NodeUp,
        SlowStart,
        SlowStorage,
        UnresponsiveAddresses,
    ];

    public static FaultKind? Find(string? name) => All.FirstOrDefault(kind => kind.Name == name);
}
