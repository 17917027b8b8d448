namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>The status of one of a cluster's selected resources.</summary>
/// <param name="Place">The start of the manifest as <c>path:line</c>, or a note that the resource comes from Kubernetes.</param>
/// <param name="State">Text that reports that the resource is active, or explains why it is not.</param>
public sealed record PartReport(string Name, string Place, bool IsAtWork, string State);
