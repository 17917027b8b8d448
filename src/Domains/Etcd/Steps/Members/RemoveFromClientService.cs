namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Removes the voter label from the pod and its template, so that the member receives no new client connections.</summary>
    public sealed record RemoveFromClientService(int Index) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeMinor(
                StepSymbol.Change,
                GetNames(liveBefore).GetMemberName(Index),
                $"stop routing new client connections to {GetNames(liveBefore).GetMemberName(Index)}"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            AddToClientService.ListLabelWrites(inputs.Names, Index, role: null);
    }
}
