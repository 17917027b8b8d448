namespace GitOpsOperator.Reconcile.Commands;

/// <summary>
/// The exit codes that all commands share. Codes 0 to 2 have the same meaning as in <c>kubectl diff</c>. The codes are part of the
/// documented CLI, and scripts rely on them.
/// </summary>
public enum ExitCode
{
    /// <summary>No changes are needed, or all work is complete.</summary>
    Success = 0,

    /// <summary>The clusters differ from the desired state, and the operator can change them.</summary>
    Changes = 1,

    /// <summary>The command failed, had invalid arguments or was interrupted.</summary>
    Error = 2,

    /// <summary>The change cannot continue yet, because the operator is waiting for a condition to be met.</summary>
    Progressing = 3,

    /// <summary>A validation error or a rule blocks the change. The message explains the fix.</summary>
    Blocked = 4,

    /// <summary>A manifest was removed, so its cluster would keep running unmanaged.</summary>
    Unmanaged = 5,
}
