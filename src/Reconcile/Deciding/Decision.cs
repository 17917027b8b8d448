namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>
/// A planner's decision about the next step for a cluster. Reconcile passes, plans and model checks all use this type. <c>ClusterDomain</c>
/// documents how the reconcile loop handles each kind of decision.
/// </summary>
public abstract record Decision<TStep>
{
    /// <summary>The reason why the operator cannot proceed. Null unless the decision is <c>Blocked</c> or <c>Refused</c>.</summary>
    public virtual Blocker? Blocker => null;

    /// <summary>Execute this one step, then observe again.</summary>
    public sealed record Act(TStep Step) : Decision<TStep>;

    /// <summary>Wait for an event that is expected to occur without intervention.</summary>
    /// <param name="Expected">The expected event, as text without a period.</param>
    public sealed record Progress(string Expected) : Decision<TStep>;

    /// <summary>No step is safe until an external condition changes.</summary>
    public sealed record Blocked(Blocker By) : Decision<TStep>
    {
        public Blocked(BlockerRule rule, string reason, string remediation)
            : this(new Blocker(rule, reason, remediation)) { }

        public Blocked(BlockerRule rule, string reason, Remedy remedy)
            : this(new Blocker(rule, reason, remedy)) { }

        public override Blocker Blocker => By;
    }

    /// <summary>The live state matches the desired state.</summary>
    public sealed record Converged : Decision<TStep>;

    /// <summary>A rule forbids the desired state. Waiting does not change this decision.</summary>
    public sealed record Refused(Blocker By) : Decision<TStep>
    {
        public Refused(BlockerRule rule, string reason, string remediation)
            : this(new Blocker(rule, reason, remediation)) { }

        public Refused(BlockerRule rule, string reason, Remedy remedy)
            : this(new Blocker(rule, reason, remedy)) { }

        public override Blocker Blocker => By;
    }
}
