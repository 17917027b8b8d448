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
            DescribeMinor(
                StepSymbol.Remove,
                GetNames(liveBefore).GetMemberName(Index),
                $"delete the StatefulSet and boot ConfigMap for {GetNames(liveBefore).GetMemberName(Index)}"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            Write[] set = StatefulSetUid is { } uid
                ? [new Write.Delete(V1StatefulSet.KubeKind, inputs.Names.GetMemberName(Index), uid)]
                : [];
            return [.. set, new Write.Delete(V1ConfigMap.KubeKind, inputs.Names.GetBootName(Index))];
        }
    }
}
