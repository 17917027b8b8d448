using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Removes an original member of the imported cluster by calling MemberRemove. The operator does not manage that member's process. The
    /// process exits on its own after the removal.
    /// </summary>
    public sealed record RemoveForeignMember(ForeignMember Member) : EtcdStep, IGatedStep
    {
        int? IGatedStep.Subject => null;

        GatedEffect IGatedStep.Effect => GatedEffect.RemovesForeign;

        ulong? IGatedStep.ForeignSubject => Member.Id;

        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = Member.Name,
                Sentence = $"remove {Member.Name} of the cluster that is taken over; its etcd ends by itself",
                ClientImpact = $"whoever is connected to {Member.ClientUrls} has to connect to another member",
                Risk = RiskClass.Availability,
                Undo = "none is needed: its data is on the members that stay. It cannot come back with what it has stored",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            // Prefer a voter that remains in the cluster.
            if (execution.Voter() is not { } voter)
            {
                return NoVoter;
            }

            var list = await voter.MembershipAsync(cancellationToken);
            if (list.Entries.All(entry => entry.Id != Member.Id))
            {
                return Done;
            }

            await execution.RemoveAsync(voter, Member.Id, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                Import = live.Import is { } import
                    ? import with
                    {
                        Members = import.Members.RemoveAll(member => member.Id == Member.Id),
                    }
                    : null,
                Membership = live.Membership?.Without(Member.Id),
                Settled = false,
            };
    }
}
