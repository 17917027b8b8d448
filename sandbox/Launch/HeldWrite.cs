using System.Net.Sockets;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>Pauses a write in the sandbox's API server until this object is disposed.</summary>
internal sealed class HeldWrite(Socket control) : IDisposable
{
    /// <summary>Waits until a write is paused, and returns its method and path.</summary>
    public Task<string> UntilHeldAsync(CancellationToken cancellationToken) => ControlClient.ReadResponseAsync(control, cancellationToken);

    public void Dispose() => control.Dispose();
}
