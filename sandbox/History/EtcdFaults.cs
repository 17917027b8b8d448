namespace GitOpsOperator.Sandbox.History;

/// <summary>Identifies known bugs in etcd releases, so that the checks do not attribute them to the operator.</summary>
internal static class EtcdFaults
{
    private static readonly Version TellsOnce = new(3, 5, 22);
    private static readonly Version KeepsRenewedLeases = new(3, 5, 13);

    /// <summary>Checks for etcd issue 20221: a watch that resumes on a lagging member can receive duplicate events.</summary>
    public static bool TellsAgain(IReadOnlyCollection<string> versions) => AnyBefore(TellsOnce, versions);

    /// <summary>
    /// Checks for the bug that etcd pull request 17425 fixed: a stalled former leader can revoke leases that the new leader has renewed.
    /// </summary>
    public static bool RevokesRenewedLeases(IReadOnlyCollection<string> versions) => AnyBefore(KeepsRenewedLeases, versions);

    private static bool AnyBefore(Version release, IReadOnlyCollection<string> versions) =>
        versions.Count == 0 || versions.Any(version => !Version.TryParse(version, out var parsed) || parsed < release);
}
