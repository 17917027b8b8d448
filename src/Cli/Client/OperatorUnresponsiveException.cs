namespace GitOpsOperator.Cli.Client;

/// <summary>
/// Thrown when the operator does not respond. The failure may be temporary, for example during startup or while another replica takes over.
/// </summary>
internal class OperatorUnresponsiveException(string message) : CommandException(message);

/// <summary>Thrown when the operator's Lease does not exist. A newly deployed operator may not have created the Lease yet.</summary>
internal sealed class NoOperatorException(string message) : OperatorUnresponsiveException(message);
