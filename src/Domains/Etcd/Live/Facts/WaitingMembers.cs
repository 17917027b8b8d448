namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// The members that still run the previous manifest during a rollout. Each member switches to the accepted manifest when the rollout
/// restarts that member. If a member's StatefulSet is recreated before that restart, the StatefulSet uses <paramref name="Run"/>. The
/// change therefore cannot bypass the snapshot and the test that precede a restart.
/// </summary>
/// <param name="Run">The manifest that the waiting members run.</param>
/// <remarks>
/// Drift of a waiting member is measured against the manifest that the member still runs. If Kubernetes rejects a StatefulSet recreated
/// from that manifest, the operator uses the accepted manifest with the member's previous version. A new version therefore never starts
/// before its snapshot and trial.
/// </remarks>
public sealed record WaitingMembers(AcceptedSpec Run, IReadOnlyList<int> Indexes)
{
    public bool Equals(WaitingMembers? other) => other is not null && Run == other.Run && Indexes.SequenceEqual(other.Indexes);

    public override int GetHashCode() => HashCode.Combine(Run.BlobId, Indexes.Count);
}
