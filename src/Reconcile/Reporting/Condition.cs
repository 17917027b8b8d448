namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>A condition as defined by Kubernetes' API conventions.</summary>
/// <param name="Status">Null if it is unknown.</param>
public sealed record Condition(string Type, bool? Status, string Reason, string Message)
{
    /// <summary>When the status last changed.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The status as Kubernetes writes it.</summary>
    public string StatusText =>
        Status switch
        {
            true => "True",
            false => "False",
            null => "Unknown",
        };
}
