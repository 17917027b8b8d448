namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes a member's StatefulSet and boot ConfigMap. This step runs if the member has been removed from etcd or the cluster is being
    /// deleted. The StatefulSet is deleted with foreground propagation and a UID precondition.
    /// </summary>
    public sealed record DeleteMember(int Index, string? StatefulSetUid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"delete the StatefulSet and boot ConfigMap for {GetNames(liveBefore).GetMemberName(Index)}",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var objects = execution.Objects;
            var names = execution.Names;
            if (StatefulSetUid is { } uid)
            {
                var setKey = execution.GetKey(names.GetMemberName(Index));
                await objects.DeleteAsync(objects.Kinds.StatefulSets, setKey, execution.Owner, uid, cancellationToken);
            }

            var bootKey = execution.GetKey(names.GetBootName(Index));
            await objects.DeleteAsync(objects.Kinds.ConfigMaps, bootKey, execution.Owner, uid: null, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => EtcdModel.ChangeMember(live, Index, SimulateDeletion);

        private static MemberLive SimulateDeletion(MemberLive member)
        {
            var terminatingSet = member is { StatefulSet: { } set, Pod: not null } ? set with { Terminating = true } : null;
            return member with { Boot = null, StatefulSet = terminatingSet };
        }
    }
}
