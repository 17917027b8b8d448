namespace GitOpsOperator.Drift.Cache;

/// <param name="Reason">The last error, or null if the watches are open and the server is responding.</param>
public sealed record ViewAge(string Kind, TimeSpan Age, string? Reason)
{
    public override string ToString() =>
        $"the {Kind} cache may be {Age.TotalSeconds:0} s out of date: {Reason ?? "the API server is not responding"}";
}

/// <summary>Thrown when the API server has been unresponsive for so long that the cache is too old to use for decisions.</summary>
public sealed class StaleViewException(ViewAge age)
    : Exception($"Cannot watch Kubernetes: {age}. The operator makes no changes until the API server responds.")
{
    public ViewAge Age { get; } = age;
}
