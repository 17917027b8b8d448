namespace GitOpsOperator.Sandbox.Storm;

/// <summary>An action that a storm can perform. Actions that can cause divergent histories in a cluster have the highest weights.</summary>
/// <param name="Name">The name in the report.</param>
/// <param name="Weight">The action's relative probability.</param>
/// <param name="Min">The minimum duration in seconds.</param>
/// <param name="Max">The maximum duration in seconds, or 0 for an instantaneous action.</param>
internal sealed record StormAction(string Name, int Weight, int Min, int Max)
{
    public static readonly StormAction CutMinority = new("partition of a minority", 4, 5, 60);
    public static readonly StormAction CutMajority = new("partition of a majority", 2, 5, 30);
    public static readonly StormAction CutRing = new("partition into a ring", 3, 5, 60);
    public static readonly StormAction CutOneWay = new("partition one way", 3, 5, 60);
    public static readonly StormAction CutOff = new("member cut off from everything", 2, 5, 60);
    public static readonly StormAction CutFromOperator = new("member cut off from the operator", 3, 10, 60);
    public static readonly StormAction Kill = new("kill", 3, 0, 0);
    public static readonly StormAction Stop = new("stop", 3, 2, 45);
    public static readonly StormAction Wipe = new("wipe", 5, 0, 0);
    public static readonly StormAction CopyVolume = new("volume copied", 4, 0, 0);
    public static readonly StormAction OldVolume = new("old volume restored", 8, 0, 0);
    public static readonly StormAction Force = new("member forced into a new cluster", 6, 10, 40);
    public static readonly StormAction SlowDisk = new("slow disk", 5, 10, 60);
    public static readonly StormAction SlowStart = new("slow kubelet", 4, 30, 120);
    public static readonly StormAction SlowStorage = new("slow storage", 2, 30, 90);
    public static readonly StormAction UnresponsiveAddresses = new("silent addresses", 3, 30, 120);
    public static readonly StormAction ApiFrozen = new("API server frozen", 3, 3, 40);
    public static readonly StormAction ApiLate = new("API server delayed", 3, 10, 60);
    public static readonly StormAction OperatorKilled = new("operator killed", 4, 0, 20);
    public static readonly StormAction OperatorPaused = new("operator paused", 4, 5, 40);
    public static readonly StormAction OperatorTwice = new("two operators", 3, 20, 90);
    public static readonly StormAction ClockJumps = new("operator's clock jumps", 5, 10, 90);
    public static readonly StormAction DeletePod = new("pod deleted", 3, 0, 0);
    public static readonly StormAction DeleteStatefulSet = new("StatefulSet deleted", 3, 0, 0);
    public static readonly StormAction NodeDown = new("node down", 8, 10, 100);
    public static readonly StormAction CutNewcomer = new("newcomer cut off at its first start", 8, 5, 90);
    public static readonly StormAction Resize = new("size committed", 8, 0, 0);
    public static readonly StormAction Upgrade = new("version committed", 3, 0, 0);
    public static readonly StormAction Configure = new("option committed", 2, 0, 0);
    public static readonly StormAction Slip = new("bad setting committed and reverted", 6, 15, 90);
    public static readonly StormAction Setting = new("setting committed and reverted", 6, 20, 120);
    public static readonly StormAction CanarySuspended = new("option committed with a suspended canary", 2, 15, 45);
    public static readonly StormAction CanaryBroken = new("option committed with a broken canary", 1, 20, 60);
    public static readonly StormAction CanaryReverted = new("option committed with a broken canary and a revert", 2, 20, 45);

    public static readonly IReadOnlyList<StormAction> All =
    [
        CutMinority,
        CutMajority,
        CutRing,
        CutOneWay,
        CutOff,
        CutFromOperator,
        Kill,
        Stop,
        Wipe,
        CopyVolume,
        OldVolume,
        Force,
        SlowDisk,
        SlowStart,
        SlowStorage,
        UnresponsiveAddresses,
        ApiFrozen,
        ApiLate,
        OperatorKilled,
        OperatorPaused,
        OperatorTwice,
        ClockJumps,
        DeletePod,
        DeleteStatefulSet,
        NodeDown,
        CutNewcomer,
        Resize,
        Upgrade,
        Configure,
        Slip,
        Setting,
        CanarySuspended,
        CanaryBroken,
        CanaryReverted,
    ];
}
