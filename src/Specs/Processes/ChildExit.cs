namespace GitOpsOperator.Specs.Processes;

/// <param name="Output">The standard output, truncated to the command's limit.</param>
/// <param name="Errors">The error output, truncated to the command's limit.</param>
public sealed record ChildExit(int ExitCode, string Output, string Errors)
{
    /// <summary>The command's own limit for which the process was terminated, or null. If it is set, both outputs are empty.</summary>
    public ChildLimit? ExceededLimit { get; init; }

    /// <summary>The reason that <see cref="ChildMemory"/> terminated the process, or null if it did not.</summary>
    public string? TerminationReason { get; init; }

    /// <summary>The CPU time at the last sample. It is zero if the process exited before the first sample.</summary>
    public TimeSpan CpuTime { get; init; }
}

public enum ChildLimit
{
    Timeout,
    CpuTime,
    ResidentMemory,
}
