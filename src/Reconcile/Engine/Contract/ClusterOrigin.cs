namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>The location of the manifest that defines a live cluster, as recorded in the annotations of the cluster's objects.</summary>
/// <param name="Repository">The URL of the repository.</param>
public sealed record ClusterOrigin(string Repository, string Path);
