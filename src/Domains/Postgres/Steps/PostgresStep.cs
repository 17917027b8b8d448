using GitOpsOperator.Reconcile.Members.Drifts;
using GitOpsOperator.Reconcile.Members.Hibernation;

namespace GitOpsOperator.Domains.Postgres.Steps;

/// <summary>One action on a cluster. The name of each derived type is public, because it appears in plans, metrics and Events.</summary>
internal abstract record PostgresStep : IStep<PostgresLive>
{
    public static implicit operator PostgresStep(MemberStep step) => new Common(step);

    /// <summary>True if the step can give a pod a template from the record, which the repository's policy must allow.</summary>
    public bool CreatesPods =>
        this
            is OrderMember
                or SwitchOver
                or RestartMember
                or UpdateTemplate
                or ReloadParameters
                or StartLoader
                or ApplyObject { Id.Type: ObjectType.StatefulSet }
                or Common
                (RevertDrift);

    /// <summary>Stopping the cluster needs its own window, even if it interrupts or follows a rollout.</summary>
    public (bool Urgent, bool? HasStarted) ClassifyUrgency(PostgresLive liveBefore) =>
        (Urgent: false, HasStarted: this is StartDeletion or Common(StartHibernation) or StopForReplacement ? false : null);

    public abstract StepDescription Describe(PostgresLive liveBefore);

    public abstract ImmutableArray<Write> ListWrites(PostgresLive live);

    protected static StepDescription DescribeHarmless(string subject, string sentence) =>
        StepDescription.WithoutRisk(subject, sentence, ClientImpact.None, undo: "revert the change");

    protected static StepDescription DescribeInterruption(string subject, string sentence, string clientImpact) =>
        DescribeHarmless(subject, sentence) with
        {
            Risk = RiskClass.Availability,
            ClientImpact = clientImpact,
        };
}
