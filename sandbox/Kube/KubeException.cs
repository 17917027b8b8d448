namespace GitOpsOperator.Sandbox.Kube;

/// <summary>
/// A Kubernetes component is missing, failed to start or exited unexpectedly. If the component ran, the message includes the end of its
/// log.
/// </summary>
public sealed class KubeException(string message) : Exception(message);
