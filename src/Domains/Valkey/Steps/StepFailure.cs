namespace GitOpsOperator.Domains.Valkey.Steps;

/// <param name="Write">The write that has failed, or null if that is unknown or the step failed before its first write.</param>
/// <param name="IsRejected">True if a server has answered the write with an error.</param>
internal sealed record StepFailure(string Reason, Write? Write = null, bool IsRejected = false);
