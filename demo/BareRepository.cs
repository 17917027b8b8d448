namespace GitOpsOperator.Demo;

/// <summary>The bare repository on a demo's Git server.</summary>
internal static class BareRepository
{
    /// <summary>Creates a bare repository that accepts pushes over HTTP.</summary>
    public static async Task CreateAsync(string folder, CancellationToken cancellationToken)
    {
        await ProgramRun.OutputAsync(["git", "init", "-q", "--bare", "-b", "main", folder], null, cancellationToken);
        await ProgramRun.OutputAsync(["git", "-C", folder, "config", "http.receivepack", "true"], null, cancellationToken);
    }
}
