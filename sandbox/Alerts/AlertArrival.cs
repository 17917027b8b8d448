namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>One notification of an alert, as the receiver saw it.</summary>
/// <param name="Sender">The external URL of the Alertmanager that sent it. Empty if it named none.</param>
public sealed record AlertArrival(DateTimeOffset At, string Sender);
