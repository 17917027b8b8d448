namespace GitOpsOperator.Reconcile.Status.Health;

/// <summary>How certain a problem is, from least to most certain.</summary>
public enum ProblemState
{
    /// <summary>A delivery failed before the first sample, and it is unknown whether one has succeeded since. Not reported.</summary>
    Dormant,

    /// <summary>The problem has not lasted long enough to be reported.</summary>
    Suspected,

    /// <summary>The last attempt failed, but no attempt is recent. The problem is not reported, but it still stops a rollout.</summary>
    Unresolved,

    Confirmed,
}

/// <summary>One item that fails a <see cref="HealthCheck"/>, such as a rule or a receiver.</summary>
/// <param name="Key">Identifies the problem across replicas and restarts. Never shown.</param>
/// <param name="Reason">The reason of the condition and of the event, in CamelCase.</param>
/// <param name="Text">A description that is safe to publish. It contains no counters, URLs or label values, and no trailing period.</param>
public sealed record HealthProblem(string Key, string Reason, string Text)
{
    public ProblemState State { get; init; } = ProblemState.Suspected;

    /// <summary>The key of a broader problem that includes this one, such as a receiver's integration, or null.</summary>
    public string? ParentKey { get; init; }

    /// <summary>The selected resource that has the problem, as <c>KIND NAMESPACE/NAME</c>. Null for other problems.</summary>
    public string? Resource { get; init; }

    /// <summary>The AlertmanagerConfig that defines a failing receiver, in the format of <see cref="Resource"/>. Null if unknown.</summary>
    public string? ReceiverConfig { get; init; }

    /// <summary>True if no selected resource can cause the problem.</summary>
    public bool DependsOnlyOnServer { get; init; }

    /// <summary>The entry that must leave <see cref="HealthResult.Unproven"/> to end the problem, if that is not the key.</summary>
    public string? ProofKey { get; init; }

    /// <summary>True if the resource declares that the problem is normal. It is not reported, but it can still stop a rollout.</summary>
    public bool IsExpected { get; init; }

    /// <summary>True if the server has already dropped the data that it could not deliver, so a restart loses nothing more.</summary>
    public bool IsDataDropped { get; init; }

    /// <summary>The likely cause, which only <c>explain</c> shows. Null if it is unknown.</summary>
    public string? Cause { get; init; }

    /// <summary>Returns whether the failing item is among the <see cref="HealthResult.Working"/> items of an earlier result.</summary>
    public bool HasWorked(Func<string, bool> wasWorking) =>
        MatchesKeyOrParentKey(wasWorking) || (Resource is { } resource && wasWorking(resource));

    /// <summary>Returns whether this problem, or the broader problem that includes it, is already known.</summary>
    public bool MatchesKeyOrParentKey(Func<string, bool> hasKey) => hasKey(Key) || (ParentKey is { } parent && hasKey(parent));
}
