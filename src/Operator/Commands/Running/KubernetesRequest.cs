using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Writing;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>Sends a request to the API server and converts an error response into a message for the CLI user.</summary>
internal static class KubernetesRequest
{
    /// <param name="what">A verb phrase that completes the message "Kubernetes refused to ...".</param>
    /// <exception cref="CommandException">The API server rejected the request. The message includes the API server's reason.</exception>
    public static async Task<T> QueryAsync<T>(string what, Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (HttpOperationException refused)
        {
            throw new CommandException(new KubernetesCallException(what, refused).Message);
        }
    }
}
