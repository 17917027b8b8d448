using System.Net.Sockets;

namespace GitOpsOperator.Drift.Cache.Api;

public static class ApiErrors
{
    /// <summary>
    /// Returns whether an error may be temporary. Any other error indicates a bug in the operator and terminates the process.
    /// </summary>
    public static bool IsTransient(Exception error) =>
        error
            is ApiResponseException
                or HttpRequestException
                or IOException
                or OperationCanceledException
                or JsonException
                or SocketException
                or TimeoutException;

    /// <summary>Returns whether a resource version or continue token has expired (410 Gone).</summary>
    public static bool IsExpired(Exception error) => error is ApiResponseException { Code: HttpStatusCode.Gone };
}
