namespace GitOpsOperator.Reconcile.Commands;

/// <summary>Thrown when a command fails for a reason that the user can fix. The message explains the fix.</summary>
public class CommandException(string message) : Exception(message);
