namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// The effect of a write to the cluster record. A change counts as started once it is recorded, so the purpose decides whether the write
/// waits for a maintenance window. See <see cref="EtcdUrgency"/>.
/// </summary>
public enum RecordPurpose
{
    /// <summary>The write records progress, a repair or a change that does not disrupt clients.</summary>
    Bookkeeping,

    /// <summary>
    /// The write announces a planned restart, removal or replacement of a member, or the fresh snapshot that precedes such a change.
    /// </summary>
    PlannedDisruption,

    /// <summary>The write starts the deletion of a cluster that has served clients.</summary>
    Deletion,

    /// <summary>The write stops all members for hibernation.</summary>
    Hibernation,

    /// <summary>The write permanently stops all members in favor of a restored cluster.</summary>
    Restore,
}
