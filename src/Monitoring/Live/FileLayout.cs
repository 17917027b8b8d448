namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// The number of ConfigMaps and Secrets that each pod mounts, including objects that do not exist yet. As long as the configuration fits
/// into these objects, the operator can move files from one object to another without restarting the pods.
/// </summary>
/// <param name="JobSecrets">The number of additional Secrets for scrape jobs, or 0 if the main Secret contains all jobs.</param>
public sealed record FileLayout(int RuleMaps, int JobSecrets)
{
    /// <inheritdoc cref="ServerNames.UsesSeparateFileNames"/>
    public bool UsesSeparateFileNames { get; init; }

    public bool Covers(FileLayout other) =>
        RuleMaps >= other.RuleMaps && JobSecrets >= other.JobSecrets && UsesSeparateFileNames == other.UsesSeparateFileNames;
}
