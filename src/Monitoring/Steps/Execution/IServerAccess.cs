namespace GitOpsOperator.Monitoring.Steps.Execution;

public interface IServerAccess
{
    /// <summary>Returns the status that a server reports, or null if the server does not respond.</summary>
    /// <exception cref="AccessDeniedException">The server denies access.</exception>
    Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken);

    /// <summary>Makes a server reload its configuration. Returns the server's error message, or null if the reload succeeds.</summary>
    Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken);

    /// <summary>
    /// Records the error from a pod's reload, because the error cannot be queried later. Pass null after a successful reload.
    /// </summary>
    void RecordReloadResult(string podUid, ReloadError? refusal);
}
