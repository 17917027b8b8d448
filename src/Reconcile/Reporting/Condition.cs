namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>A condition as defined by the Kubernetes API conventions.</summary>
/// <param name="Status">The condition's status, or null if the status is unknown.</param>
public sealed record Condition(string Type, bool? Status, string Reason, string Message)
{
    /// <summary>When the status last changed.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The status in the Kubernetes format: <c>True</c>, <c>False</c> or <c>Unknown</c>.</summary>
    public string StatusText =>
        Status switch
        {
            true => "True",
            false => "False",
            null => "Unknown",
        };
}
