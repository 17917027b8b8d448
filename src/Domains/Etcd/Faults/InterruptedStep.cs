namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>Lists the intermediate states that remain if the operator is killed between the API calls of a step.</summary>
internal static class InterruptedStep
{
    /// <param name="liveAfter">The state after the complete step.</param>
    public static IEnumerable<EtcdLive> ListPartialStates(EtcdLive liveBefore, EtcdStep step, EtcdLive liveAfter)
    {
        EtcdLive ApplyPartially(int memberIndex, Func<MemberLive, MemberLive, MemberLive> merge)
        {
            var memberAfterStep = liveAfter.Members.FirstOrDefault(member => member.Index == memberIndex) ?? new MemberLive(memberIndex);
            return EtcdModel.ChangeMember(liveBefore, memberIndex, memberBeforeStep => merge(memberBeforeStep, memberAfterStep));
        }

        return step switch
        {
            EtcdStep.StartSeed start => [ApplyPartially(start.Index, UpdateOnlyBoot)],
            EtcdStep.StartMember { NeedsDnsName: true } start => [ApplyPartially(start.Index, UpdateOnlyStatefulSet)],
            EtcdStep.StartMember start => [ApplyPartially(start.Index, UpdateOnlyBoot)],
            EtcdStep.RestoreMember restore => [ApplyPartially(restore.Index, UpdateOnlyBoot)],
            EtcdStep.DeleteMember deletion => [ApplyPartially(deletion.Index, UpdateOnlyStatefulSet)],
            EtcdStep.UpdateMember update =>
            [
                ApplyPartially(update.Index, UpdateOnlyStatefulSet),
                ApplyPartially(update.Index, UpdateAllButEndpoint),
            ],
            EtcdStep.AddToClientService addition => [ApplyPartially(addition.Index, UpdateOnlyStatefulSet)],
            EtcdStep.RemoveFromClientService removal => [ApplyPartially(removal.Index, UpdateOnlyPod)],
            _ => [],
        };
    }

    private static MemberLive UpdateOnlyBoot(MemberLive before, MemberLive after) => before with { Boot = after.Boot };

    private static MemberLive UpdateOnlyStatefulSet(MemberLive before, MemberLive after) => before with { StatefulSet = after.StatefulSet };

    private static MemberLive UpdateOnlyPod(MemberLive before, MemberLive after) => before with { Pod = after.Pod };

    /// <summary>A terminating member keeps responding until its process exits.</summary>
    private static MemberLive UpdateAllButEndpoint(MemberLive before, MemberLive after) => after with { Endpoint = before.Endpoint };
}
