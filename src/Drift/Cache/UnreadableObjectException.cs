namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Thrown when one of a cluster's objects cannot be deserialized. The operator makes no decisions for that cluster until the object is
/// readable.
/// </summary>
public sealed class UnreadableObjectException(string kind, ObjectKey key, string reason)
    : Exception($"cannot parse {kind} {key}, so changes to the cluster are paused: {reason}");
