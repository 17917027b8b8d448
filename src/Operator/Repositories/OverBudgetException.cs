namespace GitOpsOperator.Operator.Repositories;

/// <summary>Something of a repository takes more memory or time than the repository may have. The message names the limit.</summary>
internal sealed class OverBudgetException(string message) : IOException(message);
