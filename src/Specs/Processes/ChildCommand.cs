namespace GitOpsOperator.Specs.Processes;

/// <summary>A program for <see cref="ChildProcess"/> to run, with its environment and limits. Null disables a limit.</summary>
public sealed record ChildCommand(string Program, string[] Arguments)
{
    public string? WorkingDirectory { get; init; }

    /// <summary>The variables to copy from the operator's environment in addition to PATH. All others are cleared.</summary>
    public string[] InheritedVariables { get; init; } = [];

    public Dictionary<string, string> Variables { get; init; } = [];

    public string Input { get; init; } = "";

    /// <summary>True to prevent the process from opening sockets.</summary>
    public bool IsOffline { get; init; }

    /// <summary>False to set the kernel limits without the system calls that only Linux has.</summary>
    public bool IsLinux { get; init; } = OperatingSystem.IsLinux();

    public KernelLimits? KernelLimits { get; init; }

    /// <summary>The limit that the process shares with the operator and its other child processes.</summary>
    public MemoryClaim? SharedMemory { get; init; }

    public TimeSpan? Timeout { get; init; }

    public TimeSpan? MaxCpuTime { get; init; }

    public long? MaxResidentBytes { get; init; }

    /// <summary>The number of characters to keep from the start of the standard output.</summary>
    public int MaxOutputLength { get; init; } = 64 * 1024;

    /// <summary>The number of characters to keep from the error output.</summary>
    public int MaxErrorLength { get; init; } = 64 * 1024;

    /// <summary>True to keep the end of a long error output instead of its start.</summary>
    public bool KeepsEndOfErrors { get; init; }

    /// <summary>Receives the process ID.</summary>
    public Action<int>? OnStarted { get; init; }

    /// <summary>Receives the error output as the process writes it.</summary>
    public Action<string>? OnErrorOutput { get; init; }
}

/// <summary>Limits that the kernel enforces for a process and for each of its descendants.</summary>
/// <param name="MaxMemoryBytes">The number of bytes that each process can allocate.</param>
/// <param name="MaxFileBytes">The maximum size of a file that the processes can write.</param>
public sealed record KernelLimits(long MaxMemoryBytes, long MaxFileBytes);
