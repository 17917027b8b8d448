namespace GitOpsOperator.Operator.Configuration;

/// <summary>Limits concurrent changes and the total disk space and memory that repositories may use.</summary>
public sealed class LimitsConfiguration
{
    /// <summary>Maximum number of clusters that may undergo a disruptive change at the same time, across all repositories.</summary>
    public int ClustersDisruptedAtOnce { get; set; } = 5;

    /// <summary>
    /// Maximum number of clusters that one commit may change without an approval in Git. If a commit exceeds the limit, all of its changes
    /// to existing clusters wait for the approval. Use 0 for no limit.
    /// </summary>
    public int ClustersChangedAtOnce { get; set; } = 20;

    /// <summary>
    /// Total disk space in bytes for the local repository mirrors. The operator divides this space among the repositories. If 0, the
    /// operator uses the <c>sizeLimit</c> of the volume that holds <c>stateDirectory</c>. Without a <c>sizeLimit</c>, it uses the size of
    /// the file system.
    /// </summary>
    public long DiskBytes { get; set; }

    /// <summary>
    /// Total memory in bytes for the operator and its child processes, such as <c>git</c> and <c>promtool</c>. The operator divides this
    /// memory among the repositories. If 0, the operator uses the container's memory limit. Without a container limit, it uses the
    /// machine's memory size.
    /// </summary>
    public long MemoryBytes { get; set; }
}
