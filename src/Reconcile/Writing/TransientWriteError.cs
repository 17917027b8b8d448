using System.Net;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>Recognizes write errors that are expected during normal operation.</summary>
public static class TransientWriteError
{
    /// <summary>
    /// Returns true if the operator can handle the error by observing the cluster again. Such errors are a write conflict (409), an object
    /// that now has another owner, and lost leadership. They also include status 429, which means that the API server throttled the request
    /// or a disruption budget denied it.
    /// </summary>
    public static bool IsNotYet(Exception error) =>
        error
            is LeadershipLostException
                or ForeignObjectException
                or KubernetesCallException { StatusCode: HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests };
}
