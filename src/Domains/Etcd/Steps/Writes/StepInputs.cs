namespace GitOpsOperator.Domains.Etcd.Steps.Writes;

/// <summary>The desired and the observed state from which a step lists its writes.</summary>
internal sealed class StepInputs(EtcdDesired desired, EtcdLive live, EtcdHashes hashes)
{
    /// <summary>
    /// The desired state from the last manifest that the operator accepted. Accepting a newer commit is a separate step, so this state
    /// never changes in the middle of an operation.
    /// </summary>
    public EtcdTarget Accepted
    {
        get => field ??= desired.GetEffectiveTarget(live);
        init;
    }

    public EtcdLive Live => live;

    public EtcdHashes Hashes => hashes;

    public EtcdNames Names => new(live.Cluster);

    public MemberLive? FindMember(int memberIndex) => live.Members.FirstOrDefault(member => member.Index == memberIndex);

    public MemberTarget GetTarget(int memberIndex) => new(Accepted, live, memberIndex, hashes);
}
