using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>The reason why a call to a member failed.</summary>
public enum EtcdFailure
{
    /// <summary>The connection could not be established or was interrupted.</summary>
    Unreachable,

    /// <summary>The member did not respond before the deadline. The call may or may not have taken effect.</summary>
    TimedOut,

    /// <summary>The member is running, but it is a learner and does not serve this request.</summary>
    Learner,

    /// <summary>The member rejected the request, either permanently or temporarily.</summary>
    Refused,

    /// <summary>
    /// The member rejected a membership change because a peer has not been continuously connected for the last five seconds (etcd's
    /// <c>ErrUnhealthy</c>). Another member may accept the same request.
    /// </summary>
    UnhealthyCluster,

    /// <summary>etcd authentication is enabled, and the request requires an authorized etcd user.</summary>
    NeedsUser,

    /// <summary>The specified member is not in the etcd member list.</summary>
    NotFound,

    /// <summary>The requested revision has been compacted.</summary>
    Compacted,

    /// <summary>Any other error in etcd or in the operator.</summary>
    Fault,
}

/// <summary>The exception that is thrown when a call to a member fails.</summary>
/// <param name="detail">The error message from etcd.</param>
public sealed class EtcdCallException(string endpoint, string call, EtcdFailure failure, string detail, Exception inner)
    : Exception($"etcd {call} at {endpoint}: {failure}: {detail}", inner)
{
    public EtcdFailure Failure { get; } = failure;

    public string Detail { get; } = detail;

    /// <param name="expiredTimeout">The timeout that expired, or null if the call did not time out.</param>
    internal static EtcdCallException FromError(string endpoint, string call, Exception cause, TimeSpan? expiredTimeout)
    {
        var (failure, detail) = Classify(cause, expiredTimeout);
        return new(endpoint, call, failure, detail, cause);
    }

    private static (EtcdFailure Failure, string Detail) Classify(Exception exception, TimeSpan? expiredTimeout) =>
        exception switch
        {
            _ when expiredTimeout is { } limit => (EtcdFailure.TimedOut, $"no response within {limit.TotalSeconds} s"),
            RpcException { StatusCode: StatusCode.DeadlineExceeded } rpc => (EtcdFailure.TimedOut, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.Unauthenticated or StatusCode.PermissionDenied } rpc => (
                EtcdFailure.NeedsUser,
                rpc.Status.Detail
            ),
            RpcException rpc when rpc.Status.Detail.EndsWith("user name is empty", StringComparison.Ordinal) => (
                EtcdFailure.NeedsUser,
                rpc.Status.Detail
            ),
            RpcException { StatusCode: StatusCode.OutOfRange } rpc
                when rpc.Status.Detail.Contains("has been compacted", StringComparison.Ordinal) => (
                EtcdFailure.Compacted,
                rpc.Status.Detail
            ),

            // etcd 3.5 and earlier return Unavailable. Later releases return FailedPrecondition.
            RpcException { StatusCode: StatusCode.Unavailable or StatusCode.FailedPrecondition } rpc
                when rpc.Status.Detail.Contains("for learner", StringComparison.Ordinal) => (EtcdFailure.Learner, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.NotFound } rpc => (EtcdFailure.NotFound, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.FailedPrecondition or StatusCode.ResourceExhausted or StatusCode.InvalidArgument } rpc =>
                (EtcdFailure.Refused, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.Unavailable } rpc
                when rpc.Status.Detail.StartsWith("etcdserver: unhealthy cluster", StringComparison.Ordinal) => (
                EtcdFailure.UnhealthyCluster,
                rpc.Status.Detail
            ),

            // etcd itself also returns Unavailable, for example for "no leader" and "request timed out".
            RpcException { StatusCode: StatusCode.Unavailable } rpc
                when rpc.Status.Detail.StartsWith("etcdserver:", StringComparison.Ordinal) => (EtcdFailure.Refused, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.Unavailable } rpc => (EtcdFailure.Unreachable, rpc.Status.Detail),
            RpcException rpc => (EtcdFailure.Fault, $"{rpc.StatusCode}: {rpc.Status.Detail}"),
            _ => (EtcdFailure.Fault, exception.Message),
        };
}
