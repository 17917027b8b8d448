namespace GitOpsOperator.Preview.Tests.Oracle;

/// <summary>A firing alert that arrived at a webhook.</summary>
/// <param name="Receiver">The last part of the webhook's URL, which stays the same if its receiver is renamed.</param>
/// <param name="Target">The pod or probed host, or an empty string if the alert names neither.</param>
internal sealed record Delivery(string Alert, string Receiver, string Target)
{
    /// <summary>An alert without a target label reports the problem of any target.</summary>
    public bool Covers(Delivery other) => this == other || this == other with { Target = "" };

    public override string ToString() => Target.Length == 0 ? $"{Alert} at {Receiver}" : $"{Alert} for {Target} at {Receiver}";
}
