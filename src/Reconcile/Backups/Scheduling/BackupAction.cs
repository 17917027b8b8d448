using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>The next action for a cluster's backups. Each domain turns it into a step.</summary>
public abstract record BackupAction
{
    /// <summary>Creates the PVC and the pod.</summary>
    /// <param name="Settings">The digest of the settings.</param>
    public sealed record Start(DateTimeOffset At, string Settings) : BackupAction
    {
        /// <inheritdoc cref="BackupLive.Request"/>
        public string? Request { get; init; }

        public BackupKind Kind { get; init; }
    }

    /// <summary>Stores the outcome of an attempt.</summary>
    public sealed record Record(BackupHistory History) : BackupAction;

    public sealed record DeletePod(string Uid) : BackupAction;
}
