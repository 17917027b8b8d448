namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Thrown when one of a cluster's objects cannot be deserialized. The operator makes no decisions for that cluster until the object is
/// readable.
/// </summary>
public sealed class UnreadableObjectException(string kind, ObjectKey key, string reason)
    : Exception($"{kind} {key} cannot be read, and nothing is changed until it can: {reason}");
