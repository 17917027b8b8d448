using System.Net;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>Recognizes write errors that are expected during normal operation.</summary>
public static class TransientWriteError
{
    /// <summary>
    /// Returns whether the error only requires another observation of the cluster. This applies to a write conflict (409), throttling by
    /// the server or a disruption budget (429), an object that now has another owner, and lost leadership.
    /// </summary>
    public static bool IsNotYet(Exception error) =>
        error
            is LeadershipLostException
                or ForeignObjectException
                or KubernetesCallException { StatusCode: HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests };
}
