namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

/// <summary>A step of a backup. It is not part of a change, so plans omit it and the status ignores it.</summary>
internal abstract record BackupStep : ValkeyStep;
