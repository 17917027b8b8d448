using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Thrown when the operator does not respond. The failure may be temporary, for example during startup or while another replica takes over.
/// </summary>
internal class OperatorUnresponsiveException(string message) : CommandException(message);
