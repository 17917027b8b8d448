namespace GitOpsOperator.Sandbox.Node;

/// <summary>
/// The delays with which a node imitates a real cluster. They can change at any time, and a change affects only later operations.
/// </summary>
internal sealed class NodeDelays
{
    private volatile DelayRange _start = DelayRange.None;
    private volatile DelayRange _storage = DelayRange.None;
    private volatile DelayRange _silence = DelayRange.None;

    /// <summary>
    /// The delay between scheduling a pod and starting its first container. It simulates pulling images and attaching volumes.
    /// </summary>
    public DelayRange Start
    {
        get => _start;
        set => _start = value;
    }

    /// <summary>The delay before a new PVC is bound.</summary>
    public DelayRange Storage
    {
        get => _storage;
        set => _storage = value;
    }

    /// <summary>How long the address of a terminated pod drops packets before the address is removed.</summary>
    public DelayRange Silence
    {
        get => _silence;
        set => _silence = value;
    }
}
