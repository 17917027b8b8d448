namespace GitOpsOperator.Operator.Repositories;

/// <summary>Thrown when an operation exceeds a repository's memory or CPU time budget. The message names the limit.</summary>
internal sealed class OverBudgetException(string message) : IOException(message);
