namespace GitOpsOperator.Operator.State;

/// <summary>The result of a request to reconcile immediately.</summary>
/// <param name="Value">The annotation value, which lets the client recognize its own request.</param>
/// <param name="Error">The reason why the request failed, or null if it succeeded.</param>
internal sealed record HandledRequest(string Value, ImmutableArray<string> Repositories, string? Error)
{
    /// <summary>True if the reconcile request did not finish within the time limit and is still running in the background.</summary>
    public bool IsInProgress { get; init; }
}
