namespace GitOpsOperator.Reconcile.Plans;

/// <summary>A monitor, rule or AlertmanagerConfig whose current manifest the operator does not apply because of an error.</summary>
public sealed record SkippedResource(string Message)
{
    /// <summary>
    /// The resource, formatted as <c>KIND NAMESPACE/NAME</c>. Null in a report from the status API, which returns only the message.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>The error in the resource's manifest. Null if this object was read from the operator's status API.</summary>
    public string? Error { get; init; }

    /// <summary>True if the configuration still includes the resource's last known good version.</summary>
    public bool KeepsLastKnownGood { get; init; }

    /// <param name="location">The file and line in Git, or a note that the resource exists only in the cluster.</param>
    public static SkippedResource Create(string location, string name, string error, bool keepsLastKnownGood = false)
    {
        var consequence = keepsLastKnownGood ? "keeps its last known good version" : "is skipped";
        return new($"{location}: {name} {consequence}: {error}")
        {
            Name = name,
            Error = error,
            KeepsLastKnownGood = keepsLastKnownGood,
        };
    }

    public override string ToString() => Message;
}
