using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The result of a storm.</summary>
/// <param name="Lost">The numbers of the acknowledged writes that are missing, or null if the cluster could not be read.</param>
/// <param name="Clients">The result of checking the clients' responses against etcd's guarantees.</param>
/// <param name="WriterEnded">
/// The writer's last output if it exited early, or null. It exits early only after it detects a consistency violation.
/// </param>
/// <param name="Converged">
/// Null if the cluster converged to the state in Git. Otherwise, the last status that the operator reported.
/// </param>
internal sealed record StormVerdict(
    PutHistory Puts,
    IReadOnlyList<long>? Lost,
    ClientVerdict Clients,
    string? WriterEnded,
    IReadOnlyCollection<DeletedVolume> Volumes,
    string? Converged
)
{
    /// <summary>
    /// Whether no write was lost, all responses were valid, and no volume was deleted while a quorum still listed its member.
    /// </summary>
    public bool Holds => Lost is { Count: 0 } && Clients.Holds && WriterEnded is null && !Volumes.Any(volume => volume.OfListedMember);
}
