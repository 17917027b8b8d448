namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>
/// A rule that can block a change. The manual's table of rules is generated from the doc comment of each instance. The summary explains the
/// cause, and the remarks explain the fix.
/// </summary>
/// <param name="Id">The stable ID in kebab-case, which appears in statuses, events and metrics.</param>
public sealed record BlockerRule(string Id);
