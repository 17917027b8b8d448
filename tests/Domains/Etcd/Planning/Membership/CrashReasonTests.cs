namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Membership;

/// <summary>Tests the reason that the status gives if the only member of a cluster keeps crashing.</summary>
public sealed class CrashReasonTests
{
    private const string DamagedDatabase = """
        {"level":"info","msg":"opened backend db"}
        panic: assertion failed: Page expected to be: 14, but self identifies as 0

        goroutine 1 [running]:
        panic({0xf1a2c0, 0xc000411a30})
            runtime/panic.go:770 +0x132
        go.etcd.io/bbolt.(*page).fastCheck(0x7f3a, 0xe)
            go.etcd.io/bbolt@v1.3.11/page.go:57 +0x1d9
        """;

    [Theory]
    [InlineData(DamagedDatabase, false, "panic: assertion failed: Page expected to be: 14", ".go:")]
    [InlineData("simple token is not cryptographically signed", true, "OOMKilled: raise spec.resources.limits.memory", "token")]
    public void Lost_quorum_is_reported_with_the_cause_of_the_crash(string log, bool wasOomKilled, string cause, string misleading)
    {
        var live = EtcdTestStates.Running(1).With(0, Crash) with { Membership = null };

        var blocker = EtcdTestStates.Next(EtcdTestStates.Desired(1), ObservedStateWalk.See(EtcdTestStates.Desired(1), live)).Blocker;

        Assert.Equal("quorum-lost", blocker?.Rule);
        Assert.Contains(cause, blocker!.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(misleading, blocker.Reason, StringComparison.Ordinal);

        MemberLive Crash(MemberLive member) =>
            member.AsUnresponsive(beyondGrace: true) with
            {
                Pod = member.Pod! with { Ready = false, Problem = "etcd exited", TerminationMessage = log, WasOomKilled = wasOomKilled },
            };
    }
}
