namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Cancels a downgrade that is in progress. Members that already run the older release keep running it. As long as such a member
    /// exists, etcd keeps the data of all members compatible with the older release.
    /// </summary>
    /// <param name="Reason">
    /// The reason for the cancellation, such as "so that a new member can join". The text is appended to the step's description.
    /// </param>
    public sealed record CancelDowngrade(EtcdVersion To, string Reason) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"cancel the downgrade to etcd {To.MinorRelease}, {Reason}",
                ClientImpact = ClientImpact.None,
                Risk = RiskClass.None,
                Undo = "enable the downgrade again",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // Choose a voter that reports the downgrade, even if that voter is not the leader. An etcd 3.5 member executes this request but
            // never responds (https://github.com/etcd-io/etcd/issues/15878).
            var voter = execution.Live.Members.FirstOrDefault(member =>
                MemberHealth.IsHealthyVoter(member) && MemberHealth.GetStatus(member)!.DowngradeTarget is not null
            );
            if (voter is null)
            {
                return NoVoter;
            }

            execution.EnsureFresh();
            await execution.GetEndpoint(voter.Index).CancelDowngradeAsync(cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => EtcdModel.WithDowngradeTarget(live, null);
    }
}
