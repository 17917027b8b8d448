namespace GitOpsOperator.Reconcile.Commands;

/// <summary>Thrown when a command needs a cluster's Secrets but does not have permission to read them.</summary>
/// <param name="reason">The reason from <see cref="Reconcile.Engine.Contract.DomainServices.SecretsDeniedReason"/>.</param>
public sealed class SecretsDeniedException(ClusterKey cluster, string description, string reason)
    : CommandException($"cannot inspect {cluster}: {description} in Secrets, and {reason}");
