namespace GitOpsOperator.Operator.Configuration;

/// <summary>How much is done at once, and what all repositories together may cost.</summary>
public sealed class LimitsConfiguration
{
    /// <summary>Clusters that are in the middle of a disruptive change at the same time, of all repositories.</summary>
    public int ClustersDisruptedAtOnce { get; set; } = 5;

    /// <summary>
    /// Clusters that one commit may change without an approval in git; when it changes more, none of them follows. 0: any number.
    /// </summary>
    public int ClustersChangedAtOnce { get; set; } = 20;

    /// <summary>
    /// Disk for the copies of all repositories together, shared out among them (docs/security.md). 0: the <c>sizeLimit</c> of the volume
    /// that holds <c>stateDirectory</c>, or else the size of its file system.
    /// </summary>
    public long DiskBytes { get; set; }

    /// <summary>
    /// Memory of the operator and its processes of <c>git</c> together, shared out among the repositories (docs/security.md). 0: the limit
    /// of its container, or else the memory of the machine.
    /// </summary>
    public long MemoryBytes { get; set; }
}
