namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>
/// A planner's decision about the next step for a cluster. Reconcile passes, plans and model checks all use this type. <c>ClusterDomain</c>
/// documents how the reconcile loop handles each kind of decision.
/// </summary>
public closed record Decision<TStep>
{
    /// <summary>The reason why the operator cannot proceed. Null unless the decision is <c>Blocked</c> or <c>Refused</c>.</summary>
    public virtual Blocker? Blocker => null;

    /// <summary>The operator executes this step and then observes the cluster again.</summary>
    public sealed record Act(TStep Step) : Decision<TStep>;

    /// <summary>The operator waits for an event that is part of the change. Only <see cref="WaitKind.UserAction"/> needs a user.</summary>
    /// <param name="Expected">A description of the expected event. The text has no trailing period.</param>
    public sealed record Progress(WaitKind Kind, string Expected) : Decision<TStep>;

    /// <summary>No step is safe until an external condition changes.</summary>
    public sealed record Blocked(Blocker Cause) : Decision<TStep>
    {
        public Blocked(BlockerRule rule, string reason, string remediation)
            : this(new Blocker(rule, reason, remediation)) { }

        public Blocked(BlockerRule rule, string reason, Remedy remedy)
            : this(new Blocker(rule, reason, remedy)) { }

        public override Blocker Blocker => Cause;
    }

    /// <summary>The live state matches the desired state.</summary>
    public sealed record Converged : Decision<TStep>;

    /// <summary>A rule forbids the desired state. Unlike <c>Blocked</c>, this decision does not clear over time.</summary>
    public sealed record Refused(Blocker Cause) : Decision<TStep>
    {
        public Refused(BlockerRule rule, string reason, string remediation)
            : this(new Blocker(rule, reason, remediation)) { }

        public Refused(BlockerRule rule, string reason, Remedy remedy)
            : this(new Blocker(rule, reason, remedy)) { }

        public override Blocker Blocker => Cause;
    }
}
