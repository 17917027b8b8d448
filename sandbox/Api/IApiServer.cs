namespace GitOpsOperator.Sandbox.Api;

/// <summary>An API server that the sandbox started: either the built-in server or a real kube-apiserver.</summary>
public interface IApiServer : IAsyncDisposable
{
    /// <summary>
    /// Returns an administrator's kubeconfig for a URL. The URL must point to the server, or to a forwarder that is listed in the server's
    /// certificate.
    /// </summary>
    string KubeconfigFor(string url);
}
