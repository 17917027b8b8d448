using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// A single change to an etcd cluster. Each step has its own file, which defines the step's data, description, execution and simulated
/// effect. Steps are idempotent, so an interrupted step can be repeated. A step does not reevaluate the planner's decision. However, a step
/// changes etcd only if that decision is based on a recent observation of the cluster.
/// </summary>
public abstract partial record EtcdStep : IStep<EtcdLive>
{
    private static readonly StepOutcome Done = new StepOutcome.Done();

    private static readonly StepOutcome NoVoter = new StepOutcome.NotYet(
        "cannot apply the change because no voting member can serve linearizable reads"
    );

    private EtcdStep() { }

    public abstract StepDescription Describe(EtcdLive liveBefore);

    public (bool Urgent, bool? HasStarted) ClassifyUrgency(EtcdLive liveBefore) => EtcdUrgency.Classify(liveBefore, this);

    internal abstract Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the simulated cluster state right after the step's API calls succeed, before Kubernetes or etcd reacts. This method has no
    /// side effects.
    /// </summary>
    internal abstract EtcdLive ApplyTo(EtcdLive live, EtcdModel model);

    private static async Task<StepOutcome> CallVoterAsync(EtcdExecution execution, Func<IEtcdEndpoint, Task> change)
    {
        if (execution.FindVoter() is not { } voter)
        {
            return NoVoter;
        }

        execution.EnsureFresh();
        await change(voter);
        return Done;
    }

    private static EtcdNames GetNames(EtcdLive live) => new(live.Cluster);
}
