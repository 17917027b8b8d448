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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var podKey = execution.GetKey(execution.Names.GetPodName(Index));
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.Pods,
                podKey,
                execution.Owner,
                PodUid,
                cancellationToken,
                force: true
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => member with { Pod = null });
    }
}
