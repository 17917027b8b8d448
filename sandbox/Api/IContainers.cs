using System.Net.Sockets;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Provides the access to running containers that a real API server gets through the kubelet.</summary>
internal interface IContainers
{
    /// <summary>Finds a container in which to run a command.</summary>
    /// <param name="container">The container's name, or null if the pod has only one container.</param>
    /// <exception cref="ApiException">400 if the container is ambiguous, does not exist or is not running.</exception>
    IContainerShell Find(string @namespace, string pod, string? container);

    /// <summary>Finds a container's log.</summary>
    /// <param name="previous">Whether to return the run before the last restart.</param>
    /// <exception cref="ApiException">
    /// 400 if the container is ambiguous or does not exist, or if the requested run does not exist.
    /// </exception>
    ContainerRun Run(string @namespace, string pod, string? container, bool previous);

    /// <exception cref="ApiException">400 if the pod is not running.</exception>
    void CheckRuns(string @namespace, string pod);

    /// <summary>Connects to a pod's port from inside the pod.</summary>
    /// <exception cref="ApiException">400 if the pod is not running.</exception>
    /// <exception cref="SocketException">No process is listening on the port.</exception>
    Task<Socket> ConnectAsync(string @namespace, string pod, int port, CancellationToken cancellationToken);
}

/// <summary>One running container.</summary>
internal interface IContainerShell
{
    /// <summary>Runs an additional command in the container and returns its exit code.</summary>
    Task<int> ExecAsync(IEnumerable<string> command, CommandStreams streams, CancellationToken cancellationToken);
}

/// <summary>The standard input, output and error streams of a command.</summary>
internal sealed record CommandStreams(Stream Input, Stream Output, Stream Error)
{
    public static CommandStreams None => new(Stream.Null, Stream.Null, Stream.Null);
}

/// <summary>One run of a container, and the section of the log file that the run wrote.</summary>
/// <param name="LogStart">The offset at which this run's output starts. All runs of a container share one log file.</param>
internal sealed record ContainerRun(string LogFile, long LogStart)
{
    private readonly TaskCompletionSource<long> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the container exits. The result is the offset at which this run's output ends.</summary>
    public Task<long> LogEnd => _ended.Task;

    public void End() => _ended.TrySetResult(Length(LogFile));

    /// <summary>Returns the file's length, or 0 if the file does not exist.</summary>
    public static long Length(string file) => File.Exists(file) ? new FileInfo(file).Length : 0;
}
