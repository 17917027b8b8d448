using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>Lists the intermediate states that remain if the operator is killed between the API calls of a step.</summary>
internal static class InterruptedStep
{
    /// <param name="after">The state after the complete step.</param>
    public static IEnumerable<EtcdLive> ListPartialStates(EtcdLive before, EtcdStep step, EtcdLive after)
    {
        switch (step)
        {
            case EtcdStep.StartSeed { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { Boot = updated.Boot });
                break;
            case EtcdStep.StartMember { Index: var index, NeedsDnsName: true }:
                yield return ApplyPartially(index, (old, updated) => old with { StatefulSet = updated.StatefulSet });
                break;
            case EtcdStep.StartMember { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { Boot = updated.Boot });
                break;
            case EtcdStep.RestoreMember { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { Boot = updated.Boot });
                break;
            case EtcdStep.DeleteMember { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { StatefulSet = updated.StatefulSet });
                break;
            case EtcdStep.UpdateMember { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { StatefulSet = updated.StatefulSet });

                // A terminating member keeps responding until its process exits.
                yield return ApplyPartially(index, (old, updated) => updated with { Endpoint = old.Endpoint });
                break;
            case EtcdStep.AddToClientService { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { StatefulSet = updated.StatefulSet });
                break;
            case EtcdStep.RemoveFromClientService { Index: var index }:
                yield return ApplyPartially(index, (old, updated) => old with { Pod = updated.Pod });
                break;
        }

        EtcdLive ApplyPartially(int memberIndex, Func<MemberLive, MemberLive, MemberLive> merge) =>
            EtcdModel.ChangeMember(
                before,
                memberIndex,
                member => merge(member, after.Members.FirstOrDefault(other => other.Index == memberIndex) ?? new MemberLive(memberIndex))
            );
    }
}
