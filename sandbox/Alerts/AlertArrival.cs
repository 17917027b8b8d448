namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>One notification of an alert that reached the receiver.</summary>
/// <param name="Sender">The external URL of the Alertmanager that sent the notification, or empty if the notification has no URL.</param>
public sealed record AlertArrival(DateTimeOffset At, string Sender);
