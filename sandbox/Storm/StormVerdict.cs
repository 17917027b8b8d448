using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The result of a storm.</summary>
/// <param name="Lost">The numbers of the acknowledged writes that are missing, or null if the cluster could not be read.</param>
/// <param name="Clients">The result of checking the clients' responses against etcd's guarantees.</param>
/// <param name="WriterEnded">
/// The writer's last output if it exited early, or null. It exits early only after it detects a consistency violation.
/// </param>
/// <param name="Converged">
/// Null if both clusters converged to the state in Git. Otherwise, the last status that the operator reported.
/// </param>
/// <param name="Rollouts">The result of checking the maintenance windows and waves.</param>
internal sealed record StormVerdict(
    PutHistory Puts,
    IReadOnlyList<long>? Lost,
    ClientVerdict Clients,
    string? WriterEnded,
    IReadOnlyCollection<DeletedVolume> Volumes,
    string? Converged,
    RolloutVerdict Rollouts
)
{
    /// <summary>
    /// Whether no write was lost, all responses were valid, no volume was deleted while a quorum still listed its member, the operator
    /// obeyed the windows and waves, and both clusters converged.
    /// </summary>
    public bool Holds =>
        Lost is { Count: 0 }
        && Clients.Holds
        && WriterEnded is null
        && !Volumes.Any(volume => volume.OfListedMember)
        && Rollouts.Holds
        && Converged is null;
}

/// <summary>The result of checking the maintenance windows and waves of a storm.</summary>
/// <param name="Duration">How long faults were injected.</param>
/// <param name="WindowWaits">How often the cluster started to wait for its maintenance window.</param>
/// <param name="WaveWaits">How often the cluster started to wait for the canary.</param>
internal sealed record RolloutVerdict(TimeSpan Duration, int WindowWaits, int WaveWaits, IReadOnlyList<string> Violations)
{
    /// <summary>True if a storm of at least ten minutes has not tested both features.</summary>
    public bool IsUntested => Duration >= TimeSpan.FromMinutes(10) && (WindowWaits == 0 || WaveWaits == 0);

    public bool Holds => Violations.Count == 0 && !IsUntested;
}
