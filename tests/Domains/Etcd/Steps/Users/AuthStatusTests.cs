using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Users;

/// <summary>Tests that the observer never sends AuthStatus to a cluster in which a member may still run etcd 3.4.</summary>
public sealed class AuthStatusTests
{
    private const string Auth = "auth: {users: [{name: client, roles: [root]}]}";

    /// <param name="reported">The version that the third member reports, or null if the member is unresponsive.</param>
    [Theory]
    [InlineData("3.5.33", "3.5.33", false, true)]
    [InlineData("3.4.23", "3.4.23", false, false)]
    [InlineData("3.4.23", "3.5.33", true, false)]
    [InlineData(null, "3.5.33", false, false)]
    [InlineData(null, "3.5.33", true, true)]
    [InlineData(null, "3.4.23", true, false)]
    public void AuthStatus_requires_proof_for_every_voter_and_learner(string? reported, string image, bool hasAuth, bool isSafe)
    {
        var running = EtcdTestStates.Running(3, version: "3.5.33");
        foreach (var isLearner in (bool[])[false, true])
        {
            var live = running.With(2, member =>
                member with
                {
                    Entry = member.Entry! with { IsLearner = isLearner },
                    Pod = member.Pod! with { Image = $"etcd:v{image}" },
                    Endpoint = reported is null
                        ? new EndpointLive.Unreachable(IsBeyondGrace: false)
                        : new EndpointLive.Reachable(MemberHealth.GetStatus(member)! with { Version = reported }),
                }
            );

            Assert.Equal(isSafe, AuthStatusSupport.IsSafe(live with { Record = live.Record! with { HasAuth = hasAuth } }));
        }
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void AuthStatus_waits_for_a_member_that_is_leaving_3_4_even_if_the_record_has_authentication(int minor, bool isSafe)
    {
        var live = EtcdTestStates.Running(3, version: "3.5.33").With(2, member => member.AsUnresponsive());
        var record = live.Record! with { HasAuth = true, Intent = new EtcdIntent.Update(2, new(3, minor, 23)) };

        Assert.Equal(isSafe, AuthStatusSupport.IsSafe(live with { Record = record }));
    }

    [Fact]
    public void AuthStatus_also_depends_on_members_that_the_operator_does_not_manage()
    {
        var live = EtcdTestStates.Running(1, version: "3.5.33");

        Assert.False(AuthStatusSupport.IsSafe(live with { Import = EtcdTestStates.Foreign(1, "3.4.23").Import }));
        Assert.False(AuthStatusSupport.IsSafe(live with { UnknownEntries = [new(7, "", "http://other:2380", IsLearner: true)] }));
    }

    /// <summary>Of the two reads, only <see cref="IEtcdUsers.ReadAsync"/> sends AuthStatus.</summary>
    [Theory]
    [InlineData("3.5.33", true, nameof(IEtcdUsers.ReadAsync))]
    [InlineData("3.5.33", false, nameof(IEtcdUsers.ReadAsync))]
    [InlineData("3.4.23", true, null)]
    [InlineData("3.4.23", false, nameof(IEtcdUsers.ReadWithoutStatusAsync))]
    public async Task Observer_reads_users_only_with_requests_that_every_member_knows(string lastVersion, bool hasRecord, string? expected)
    {
        var live = EtcdTestStates
            .Running(3, version: "3.5.33")
            .With(2, m => m with { Endpoint = new EndpointLive.Reachable(MemberHealth.GetStatus(m)! with { Version = lastVersion }) });
        var reads = new List<string>();
        using var endpoints = new EtcdEndpoints((_, _) => new ReadRecorder(reads), (_, _) => throw new NotSupportedException());

        await new MemberQueries(endpoints, new(EtcdTestStates.Orders)).GetAuthAsync(
            hasRecord ? live : live with { Record = null },
            previous: null,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(expected, reads.SingleOrDefault());
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(false)]
    [InlineData(true)]
    public void AuthStatus_is_sent_only_after_the_last_member_has_left_3_4(bool isRecordLost)
    {
        using var day = new SimulatedScenario(seed: 1);
        Commit(day, "version: 3.4.23");
        day.Rest(300);

        Commit(day, $"version: 3.5.33, {Auth}");
        AdvanceUntilUpgraded(day, members: 1);
        if (isRecordLost)
        {
            LoseRecord(day);
        }

        AdvanceUntilUpgraded(day, members: 3);
        day.Rest(300);

        Assert.True(day is { HasConverged: true, Broken: null, Etcd.Auth.IsEnabled: true }, day.Broken ?? day.Transcript);
    }

    [Fact]
    [Tier(Tier.Long)]
    public void Record_is_rebuilt_with_authentication_while_a_member_is_down()
    {
        using var day = new SimulatedScenario(seed: 1);
        Commit(day, $"version: 3.5.33, {Auth}");
        day.Rest(300);
        day.Happen("a node fails", () => day.Kubernetes.NodeDown(day.Kubernetes.FindVolume(2)!.Node));
        day.Advance();

        LoseRecord(day);
        day.Rest(100);
        var digest = day.Report!.Blocker!.Fixes.OfType<BlockerFix.Approve>().Single().Digest;
        var approval = $"annotations: {{{ClusterManifest.ApprovalAnnotation}: '{digest}'}}";
        Commit(day, $"version: 3.5.33, {Auth}", approval);
        for (var second = 0; second < 100 && day.Kubernetes.Record is null; second++)
        {
            day.Advance();
        }

        Assert.True(day.Kubernetes.Record is { HasAuth: true }, day.Broken ?? day.Transcript);
    }

    private static void AdvanceUntilUpgraded(SimulatedScenario day, int members)
    {
        for (var second = 0; day.Etcd.Running.Count(member => member.Minor == 5) < members; second++)
        {
            Assert.Equal(0, day.Etcd.AuthStatusCalls);
            Assert.True(second < 300, day.Transcript);
            day.Advance();
        }
    }

    /// <summary>Also restarts the operator, which would otherwise restore the record from memory.</summary>
    private static void LoseRecord(SimulatedScenario day)
    {
        day.Forget();
        day.Happen("the record is deleted", () => day.Kubernetes.Delete(Kinds.Find("", "v1", "configmaps")!, day.Names.Record));
        day.Restart();
    }

    private static void Commit(SimulatedScenario day, string fields, string metadata = "")
    {
        day.Commit(
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders, {{metadata}} }
            spec: {size: 3, storage: {size: 1Gi}, tls: {}, {{fields}} }
            """
        );
        Assert.Null(day.ValidationError);
    }

    /// <summary>A fake member that records the methods with which its users are read.</summary>
    private sealed class ReadRecorder(List<string> reads) : FakeMember
    {
        public override Task<AuthLive> ReadAsync(AuthLive? previous, CancellationToken cancellationToken) => RecordAsync(nameof(ReadAsync));

        public override Task<AuthLive> ReadWithoutStatusAsync(CancellationToken cancellationToken) =>
            RecordAsync(nameof(ReadWithoutStatusAsync));

        private Task<AuthLive> RecordAsync(string method)
        {
            reads.Add(method);
            return Task.FromResult<AuthLive>(null!);
        }
    }
}
