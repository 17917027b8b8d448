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

    Compacted,

    /// <summary>Any other error in etcd or in the operator.</summary>
    Fault,
}

/// <summary>The exception that is thrown when a call to a member fails.</summary>
public sealed class EtcdCallException(string endpoint, string call, EtcdFailure failure, string detail, Exception inner)
    : Exception($"etcd {call} at {endpoint}: {failure}: {detail}", inner)
{
    public EtcdFailure Failure { get; } = failure;

    public string Detail { get; } = detail;

    /// <param name="expiredTimeout">The timeout that expired, or null if the call did not time out.</param>
    internal static EtcdCallException FromError(string endpoint, string call, Exception cause, TimeSpan? expiredTimeout)
    {
        if (expiredTimeout is { } timeout)
        {
            return new(endpoint, call, EtcdFailure.TimedOut, $"no response within {timeout.TotalSeconds} s", cause);
        }

        if (cause is not RpcException rpcError)
        {
            return new(endpoint, call, EtcdFailure.Fault, cause.Message, cause);
        }

        var failure = ClassifyRpcError(rpcError);
        var detail = failure == EtcdFailure.Fault ? $"{rpcError.StatusCode}: {rpcError.Status.Detail}" : rpcError.Status.Detail;
        return new(endpoint, call, failure, detail, cause);
    }

    private static EtcdFailure ClassifyRpcError(RpcException rpcError)
    {
        var detail = rpcError.Status.Detail;
        return rpcError.StatusCode switch
        {
            StatusCode.DeadlineExceeded => EtcdFailure.TimedOut,
            StatusCode.Unauthenticated or StatusCode.PermissionDenied => EtcdFailure.NeedsUser,
            _ when detail.EndsWith("user name is empty", StringComparison.Ordinal) => EtcdFailure.NeedsUser,
            StatusCode.OutOfRange when detail.Contains("has been compacted", StringComparison.Ordinal) => EtcdFailure.Compacted,
            // etcd 3.5 and earlier return Unavailable. Later releases return FailedPrecondition.
            StatusCode.Unavailable or StatusCode.FailedPrecondition when detail.Contains("for learner", StringComparison.Ordinal) =>
                EtcdFailure.Learner,
            StatusCode.NotFound => EtcdFailure.NotFound,
            StatusCode.FailedPrecondition or StatusCode.ResourceExhausted or StatusCode.InvalidArgument => EtcdFailure.Refused,
            StatusCode.Unavailable when detail.StartsWith("etcdserver: unhealthy cluster", StringComparison.Ordinal) =>
                EtcdFailure.UnhealthyCluster,
            // etcd itself also returns Unavailable, for example for "no leader" and "request timed out".
            StatusCode.Unavailable when detail.StartsWith("etcdserver:", StringComparison.Ordinal) => EtcdFailure.Refused,
            StatusCode.Unavailable => EtcdFailure.Unreachable,
            _ => EtcdFailure.Fault,
        };
    }
}
