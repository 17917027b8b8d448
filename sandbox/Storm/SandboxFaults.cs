using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Injects faults into the sandbox, like the <c>gitops-sandbox fault</c> command.</summary>
internal sealed class SandboxFaults(string controlSocket)
{
    private readonly HashSet<string> _kept = new(StringComparer.Ordinal);

    /// <summary>
    /// Blocks requests to continue or heal a pod, including requests from faults that expire. A pod must remain stopped or partitioned
    /// while its data is being damaged. A member that was forced into its own cluster must remain partitioned until it is removed.
    /// </summary>
    public void Keep(string pod) => _kept.Add(pod);

    /// <summary>Reverses <see cref="Keep"/>.</summary>
    public void Release(string pod) => _kept.Remove(pod);

    /// <returns>False if the fault was not applied, for example because the pod is not running or has no address yet.</returns>
    public async Task<bool> OfPodAsync(FaultKind injectedFault, string pod, CancellationToken cancellationToken) =>
        !((injectedFault == Faults.Heal || injectedFault == Faults.Continue) && _kept.Contains(pod))
        && await SendAsync($"fault {injectedFault.Name} {DirectClusterObserver.Namespace} {pod}", cancellationToken);

    /// <summary>Drops the pod's outgoing traffic to an address.</summary>
    public Task<bool> CutAsync(string pod, string from, CancellationToken cancellationToken) =>
        SendAsync($"partition {DirectClusterObserver.Namespace} {pod} {from}", cancellationToken);

    public Task<bool> OfNodeAsync(FaultKind injectedFault, string node, CancellationToken cancellationToken) =>
        SendAsync($"node {injectedFault.Name} {node}", cancellationToken);

    public Task<bool> SlowAsync(FaultKind injectedFault, string node, string seconds, CancellationToken cancellationToken) =>
        SendAsync($"slow {injectedFault.Name} {node} {seconds}", cancellationToken);

    public Task<bool> SlowDiskAsync(string pod, string seconds, CancellationToken cancellationToken) =>
        SendAsync($"slow {Faults.SlowDisk.Name} {DirectClusterObserver.Namespace} {pod} {seconds}", cancellationToken);

    private async Task<bool> SendAsync(string request, CancellationToken cancellationToken)
    {
        try
        {
            await ControlClient.RequestAsync(controlSocket, request, cancellationToken);
            return true;
        }
        catch (ControlException)
        {
            return false;
        }
    }
}
