namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Force-deletes the pod of a removed member after a user has confirmed that the pod's node is permanently lost
    /// (https://kubernetes.io/docs/tasks/run-application/force-delete-stateful-set-pod/). This is safe even if the node returns, because
    /// the member has been removed from etcd and member names are never reused.
    /// </summary>
    public sealed record GiveUpPod(int Index, string PodUid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"force-delete pod {GetNames(liveBefore).GetPodName(Index)}, whose node is permanently lost (approved)",
                ClientImpact = "",
                Risk = RiskClass.None,
                PermanentLoss = $"{GetNames(liveBefore).GetMemberName(Index)} must never run on its lost node again",
                Undo = null,
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new EtcdWrite.ConfirmFresh(), new Write.Delete(V1Pod.KubeKind, inputs.Names.GetPodName(Index), PodUid) { IsForced = true }];
    }
}
