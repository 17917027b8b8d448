using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;

namespace GitOpsOperator.Cli.Client;

/// <summary>Converts the failure of a request into a message for the CLI user, or into null if the failure is expected.</summary>
internal static class RequestErrors
{
    /// <param name="operation">A verb phrase that completes the message "Kubernetes refused to ...".</param>
    /// <exception cref="CommandException">The API server rejected the request. The message includes the API server's reason.</exception>
    public static async Task<T> WrapApiErrorAsync<T>(this Task<T> request, string operation)
    {
        try
        {
            return await request;
        }
        catch (HttpOperationException exception)
        {
            throw new CommandException(new KubernetesCallException(operation, exception).Message);
        }
    }

    /// <summary>Returns the response, or null if the API server answers with the given status, such as 404 for a missing object.</summary>
    public static async Task<T?> ReturnNullOnStatusAsync<T>(this Task<T> request, HttpStatusCode status)
        where T : class
    {
        try
        {
            return await request;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == status)
        {
            return null;
        }
    }

    /// <summary>Returns the operator's status, or null if the operator cannot be queried. The caller must treat null as unknown.</summary>
    public static async Task<OperatorStatusDto?> ReturnNullOnFailureAsync(this Task<OperatorStatusDto> request)
    {
        try
        {
            return await request;
        }
        catch (CommandException)
        {
            return null;
        }
    }
}
