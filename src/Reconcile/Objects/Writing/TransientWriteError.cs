using System.Net;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public static class TransientWriteError
{
    /// <summary>
    /// Returns true if the operator can recover from the error by observing the cluster again. This applies to a write conflict (409), to
    /// an object that now has another owner, and to lost leadership. It also applies to status 429, which the API server returns for a
    /// throttled request or for an eviction that a disruption budget denies.
    /// </summary>
    public static bool IsRetryable(Exception error) =>
        error
            is LeadershipLostException
                or ForeignObjectException
                or KubernetesCallException { StatusCode: HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests };
}
