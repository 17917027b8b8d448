namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Adds the voter label to the pod and its template, so that the client Service and the PodDisruptionBudget select the pod.
    /// </summary>
    /// <remarks>A pod gets the label only after its member is promoted, so that clients never connect to a learner.</remarks>
    public sealed record AddToClientService(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeMinor(
                StepSymbol.Change,
                GetNames(liveBefore).GetMemberName(Index),
                $"route client traffic to {GetNames(liveBefore).GetMemberName(Index)}"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => ListLabelWrites(inputs.Names, Index, EtcdNames.VoterRole);

        /// <summary>The template is patched first, so that any pod created between the two patches gets the new label.</summary>
        internal static ImmutableArray<Write> ListLabelWrites(EtcdNames names, int memberIndex, string? role) =>
            [
                new Write.SetRoleLabel(memberIndex, V1StatefulSet.KubeKind, names.GetMemberName(memberIndex), role),
                new Write.SetRoleLabel(memberIndex, V1Pod.KubeKind, names.GetPodName(memberIndex), role),
            ];
    }
}
