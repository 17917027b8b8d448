using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>Lists the intermediate states that remain if the operator is killed between the API calls of a step.</summary>
internal static class InterruptedStep
{
    /// <param name="after">The state after the complete step.</param>
    public static IEnumerable<EtcdLive> Enumerate(EtcdLive before, EtcdStep step, EtcdLive after)
    {
        switch (step)
        {
            case EtcdStep.StartSeed { Index: var i }:
                yield return Part(i, (was, now) => was with { Boot = now.Boot });
                break;
            case EtcdStep.StartMember { Index: var i, NeedsName: true }:
                yield return Part(i, (was, now) => was with { StatefulSet = now.StatefulSet });
                break;
            case EtcdStep.StartMember { Index: var i }:
                yield return Part(i, (was, now) => was with { Boot = now.Boot });
                break;
            case EtcdStep.RestoreMember { Index: var i }:
                yield return Part(i, (was, now) => was with { Boot = now.Boot });
                break;
            case EtcdStep.DeleteMember { Index: var i }:
                yield return Part(i, (was, now) => was with { StatefulSet = now.StatefulSet });
                break;
            case EtcdStep.UpdateMember { Index: var i }:
                yield return Part(i, (was, now) => was with { StatefulSet = now.StatefulSet });

                // A terminating member keeps responding until its process exits.
                yield return Part(i, (was, now) => now with { Endpoint = was.Endpoint });
                break;
            case EtcdStep.AddToClientService { Index: var i }:
                yield return Part(i, (was, now) => was with { StatefulSet = now.StatefulSet });
                break;
            case EtcdStep.RemoveFromClientService { Index: var i }:
                yield return Part(i, (was, now) => was with { Pod = now.Pod });
                break;
        }

        EtcdLive Part(int index, Func<MemberLive, MemberLive, MemberLive> part) =>
            EtcdModel.Change(before, index, m => part(m, after.Members.FirstOrDefault(a => a.Index == index) ?? new MemberLive(index)));
    }
}
