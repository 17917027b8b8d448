namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Thrown when the operator's Lease does not exist. A newly deployed operator may not have created the Lease yet.</summary>
internal sealed class NoOperatorException(string message) : OperatorUnresponsiveException(message);
