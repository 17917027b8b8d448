using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>Why a call to a member did not succeed, told apart as far as decisions need it.</summary>
public enum EtcdFailure
{
    /// <summary>Nothing took the connection, or it broke.</summary>
    Unreachable,

    /// <summary>No answer within the deadline. Whether the call had an effect is unknown.</summary>
    TimedOut,

    /// <summary>The member lives, but as a learner it does not answer this.</summary>
    Learner,

    /// <summary>The member answered that it will not, or not now.</summary>
    Refused,

    /// <summary>
    /// The member answered that a peer is not connected to it, or was not for the last five seconds, so it takes no change of members
    /// (etcd's <c>ErrUnhealthy</c>). Another member may see it otherwise.
    /// </summary>
    UnhealthyCluster,

    /// <summary>etcd's authentication is on, and the member answers only to who has a user there.</summary>
    NeedsUser,

    /// <summary>The member of the list that was named does not exist.</summary>
    NotFound,

    /// <summary>The revision that was asked for is no longer kept.</summary>
    Compacted,

    /// <summary>Anything else: a fault of etcd's or of ours.</summary>
    Fault,
}

/// <summary>A call to one member that did not succeed.</summary>
/// <param name="detail">etcd's own words.</param>
public sealed class EtcdCallException(string endpoint, string call, EtcdFailure failure, string detail, Exception inner)
    : Exception($"etcd {call} at {endpoint}: {failure}: {detail}", inner)
{
    public EtcdFailure Failure { get; } = failure;

    public string Detail { get; } = detail;

    /// <param name="passed">The deadline where it has passed.</param>
    internal static EtcdCallException FromError(string endpoint, string call, Exception cause, TimeSpan? passed)
    {
        var (failure, detail) = Classify(cause, passed);
        return new(endpoint, call, failure, detail, cause);
    }

    private static (EtcdFailure Failure, string Detail) Classify(Exception e, TimeSpan? passed) =>
        e switch
        {
            _ when passed is { } limit => (EtcdFailure.TimedOut, $"no answer within {limit.TotalSeconds} s"),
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

            // Unavailable up to 3.5, and FailedPrecondition since.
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

            // Unavailable is also etcd's own answer: "no leader", "request timed out".
            RpcException { StatusCode: StatusCode.Unavailable } rpc
                when rpc.Status.Detail.StartsWith("etcdserver:", StringComparison.Ordinal) => (EtcdFailure.Refused, rpc.Status.Detail),
            RpcException { StatusCode: StatusCode.Unavailable } rpc => (EtcdFailure.Unreachable, rpc.Status.Detail),
            RpcException rpc => (EtcdFailure.Fault, $"{rpc.StatusCode}: {rpc.Status.Detail}"),
            _ => (EtcdFailure.Fault, e.Message),
        };
}
