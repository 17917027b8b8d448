using GitOpsOperator.Domains.Etcd.Planning.Membership;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>
/// Tests the responses and log lines recorded from real members of each minor release. Recordings are used because the package registries
/// do not provide etcd 3.6 and 3.7 binaries.
/// </summary>
public sealed class ResponsesByReleaseTests
{
    private const string NotForLearners = "etcdserver: rpc not supported for learner";

    [Theory]
    [InlineData("3.4", StatusCode.Unavailable, NotForLearners, EtcdFailure.Learner)]
    [InlineData("3.5", StatusCode.Unavailable, NotForLearners, EtcdFailure.Learner)]
    [InlineData("3.6", StatusCode.FailedPrecondition, NotForLearners, EtcdFailure.Learner)]
    [InlineData("3.7", StatusCode.FailedPrecondition, NotForLearners, EtcdFailure.Learner)]
    [InlineData("3.5", StatusCode.FailedPrecondition, "etcdserver: too many learner members in cluster", EtcdFailure.Refused)]
    [InlineData("3.7", StatusCode.FailedPrecondition, "etcdserver: too many learner members in cluster", EtcdFailure.Refused)]
    [InlineData("3.6", StatusCode.InvalidArgument, "etcdserver: invalid downgrade target version", EtcdFailure.Refused)]
    [InlineData("3.7", StatusCode.InvalidArgument, "etcdserver: invalid downgrade target version", EtcdFailure.Refused)]
    [InlineData("3.5", StatusCode.Unavailable, "etcdserver: unhealthy cluster", EtcdFailure.UnhealthyCluster)]
    [InlineData("3.7", StatusCode.Unavailable, "etcdserver: unhealthy cluster", EtcdFailure.UnhealthyCluster)]
    public void Errors_from_each_release_map_to_the_expected_failure_type(
        string release,
        StatusCode code,
        string words,
        EtcdFailure meaning
    )
    {
        var failed = EtcdCallException.FromError(
            $"etcd {release}",
            "call",
            new RpcException(new Status(code, words)),
            expiredTimeout: null
        );

        Assert.Equal((meaning, words), (failed.Failure, failed.Detail));
    }

    [Theory]
    [InlineData("3.5", "alarm:CORRUPT ", 0ul, "CORRUPT")]
    [InlineData("3.7", "alarm:CORRUPT", 0ul, "CORRUPT")]
    [InlineData("3.6", "memberID:11322487783935820507 alarm:CORRUPT ", 11322487783935820507ul, "CORRUPT")]
    [InlineData("3.4", "memberID:10501334649042878790 alarm:NOSPACE ", 10501334649042878790ul, "NOSPACE")]
    public void Alarm_is_parsed_with_and_without_a_member_ID(string release, string error, ulong member, string name) =>
        Assert.True(EtcdEndpoint.ParseAlarms(["etcdserver: no leader", error]).SequenceEqual([new MemberAlarm(member, name)]), release);

    [Theory]
    [InlineData(
        """{"level":"fatal","caller":"etcdmain/etcd.go:183","msg":"discovery failed","error":"version \"3.7.0\" is not supported"}""",
        """discovery failed: version "3.7.0" is not supported"""
    )]
    [InlineData(
        "2026-12-23T02:40:00.000Z\tfatal\tetcdmain/etcd.go:183\tdiscovery failed\t{\"error\": \"version \\\"3.7.0\\\" is not supported\"}",
        """discovery failed: version "3.7.0" is not supported"""
    )]
    [InlineData("flag provided but not defined: -enable-v2\nUsage:\n\n  etcd [flags]\n", "flag provided but not defined: -enable-v2")]
    [InlineData(
        "invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\"\nUsage:\n\n  etcd [flags]\n",
        "invalid value \"not-yet\" for flag -v2-deprecation: invalid value \"not-yet\""
    )]
    public void Fatal_error_line_is_extracted_from_the_etcd_log(string log, string expected) =>
        Assert.Equal(expected, MemberDiagnostics.FindFatalLine(log));
}
