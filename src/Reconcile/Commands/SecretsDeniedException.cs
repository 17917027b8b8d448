using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Commands;

/// <summary>Thrown when a command needs a cluster's Secrets but does not have permission to read them.</summary>
/// <param name="why">The reason from <see cref="Modules.DomainServices.SecretsDenied"/>.</param>
public sealed class SecretsDeniedException(ClusterKey cluster, string what, string why)
    : CommandException($"cannot inspect {cluster}: {what} in Secrets, and {why}");
