namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>A document that a cluster is partly made from.</summary>
/// <param name="Place">Beginning of the document as <c>path:line</c>, or that it is in the cluster.</param>
/// <param name="State">Whether it is in use, or why not.</param>
public sealed record PartReport(string Name, string Place, bool IsAtWork, string State);
