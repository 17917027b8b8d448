using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>Thrown when the configuration is invalid. <see cref="Errors"/> has one line for each validation error.</summary>
public sealed class ConfigurationException(IReadOnlyList<string> errors)
    : CommandException(
        "Invalid configuration:" + (errors is [var only] ? $" {only}" : string.Concat(errors.Select(error => $"\n  {error}")))
    )
{
    public IReadOnlyList<string> Errors { get; } = errors;
}
