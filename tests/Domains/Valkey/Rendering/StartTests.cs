using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Rendering;

/// <summary>Covers the choice of a primary when no responding member has data.</summary>
public sealed class StartTests
{
    private static readonly ValkeyDesired Importing = Desire("importFrom: {endpoint: 'old:6379'}");

    [Theory]
    [InlineData("{ephemeral: true}", true, false)]
    [InlineData("{ephemeral: true}", false, true)]
    [InlineData("{size: 2Gi}", true, true)]
    public void Member_that_is_down_delays_an_empty_start_only_if_it_may_have_data(string storage, bool isNewPod, bool needsApproval)
    {
        var desired = Desire($"storage: {storage}");
        var live = Crash(Wipe(Wipe(Converge(desired), 1), 2), 0)
            .WithMember(0, member => member with { Pod = member.Pod! with { HasNeverStarted = isNewPod } });
        var approval = desired.Decide(live).Blocker?.Approval;
        var approved = desired.Approve(approval ?? "");

        Assert.Equal(needsApproval, approval is not null);
        Assert.Equal(new Decision<ValkeyStep>.Act(new Promote(1, IsFailover: true)), approved.Decide(live));
        Assert.Equal(
            needsApproval,
            approved.Decide(live.WithMember(0, member => member with { IsOverdue = false })) is Decision<ValkeyStep>.Progress
        );
    }

    [Theory]
    [InlineData("{ephemeral: true}", false)]
    [InlineData("{size: 2Gi}", true)]
    public void Last_member_with_data_is_promoted_without_an_approval_only_in_a_cache(string storage, bool needsApproval)
    {
        var desired = Desire($"storage: {storage}");
        var live = Wipe(Wipe(Converge(desired), 0), 1).WithServer(2, server => server with { IsLinked = false });

        var forecast = Simulate(desired, live);

        Assert.Equal(needsApproval, forecast.Stop?.Approval is not null);
        Assert.Equal(!needsApproval, forecast.Actions.Contains(new FailOver(2)));
        Assert.NotNull(desired.Decide(Crash(live, 0)).Blocker?.Approval);
    }

    [Fact]
    public void New_cluster_does_not_serve_with_a_wrong_image_and_accepts_its_correction()
    {
        var desired = Desire();
        var started = RunUntil<Promote>(desired, new(desired.Cluster));
        var wrong = Simulate(desired, started.WithServer(0, server => server with { Version = new(9, 2, 0) }));

        Assert.Equal(ValkeyBlockers.WrongVersion, wrong.Stop?.Kind);
        Assert.Null(Simulate(Desire("version: 9.1.1"), wrong.End).Stop);
    }

    [Theory]
    [InlineData("9.1.7", true)]
    [InlineData("9.2.0", false)]
    public void Import_starts_only_from_a_release_that_is_not_newer(string version, bool starts) =>
        Assert.Equal(starts, Simulate(Importing, PrepareImport(Version.Parse(version))).Actions.Any(step => step is StartImport));

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Import_without_a_link_is_blocked_after_the_grace_period_unless_a_copy_may_be_coming(bool isCopying, bool isSourceBusy)
    {
        var live = RunUntil<StartImport>(Importing, PrepareImport(new(9, 1, 0)))
            .WithServer(0, server => server with { Follows = ServerState.ImportedServer, IsCopying = isCopying });
        live = live with { Source = (live.Source.State! with { HasForked = isSourceBusy }, null) };

        var decision = Importing.Decide(
            new ValkeyTimers(TimeProvider.System, TimeSpan.Zero, gracePeriod: TimeSpan.Zero).AddTimedFacts(live)
        );

        Assert.Equal(isCopying || isSourceBusy ? null : "cannot replicate old:6379", decision.Blocker?.Reason);
    }

    [Fact]
    public void Import_does_not_end_while_Git_may_have_withdrawn_its_end()
    {
        var ended = Desire();
        var copying = PrepareImport(new(9, 1, 0));
        copying = copying with { Source = (copying.Source.State! with { Offset = 9, Keys = 5 }, null) };
        var live = RunUntil<Promote>(ended, Simulate(Importing, copying).End);
        var refused = Desire("importFrom: {endpoint: 'old:6379'}", "storage: {ephemeral: true}");

        Assert.Empty(Simulate(refused, live).Actions);
        Assert.Empty(Simulate(ended with { IsFromRecord = true }, live).Actions);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Another_source_replaces_copied_keys_only_with_an_approval_and_is_not_judged_by_the_old_one(int keys)
    {
        var other = Desire("importFrom: {endpoint: 'other:6379'}");
        var live = PrepareImport(new(9, 1, 0)).WithServer(0, server => server with { Keys = keys }) with { Source = (null, "refused") };

        var approval = Simulate(other, live).Stop?.Approval;
        var accepted = Simulate(other.Approve(approval ?? ""), live);

        Assert.Equal(keys > 0, approval is not null);
        Assert.Equal(other.Spec, accepted.End.Record!.Spec);
        Assert.DoesNotContain("refused", $"{accepted.Stop}", StringComparison.Ordinal);
    }

    [Fact]
    public void Plan_shows_the_restore_of_a_cluster_that_returns_without_volumes()
    {
        var desired = Desire("size: 1", "restore: {claim: backups, file: a.rdb}");
        var record = Converge(desired).Record! with { Uid = "deleted", IsDeleted = true };

        var plan = ComputePlan(desired, new(desired.Cluster) { Record = record });

        Assert.Equal(1, plan.Summary.Add);
        Assert.Contains("restore none -> backups/a.rdb", plan.Change);
    }

    [Fact]
    public void Empty_source_does_not_erase_a_detached_copy()
    {
        var live = PrepareImport(new(9, 1, 0)).WithServer(0, server => server with { RunId = "observed", Keys = 5 });
        var approval = Simulate(Desire(), live).Stop?.Approval;

        Assert.Contains("erase", Simulate(Importing, live).Stop?.Reason, StringComparison.Ordinal);
        Assert.NotNull(approval);
        Assert.Equal(5, Simulate(Desire().Approve(approval), live).End.Primary.Server!.Keys);
    }

    [Fact]
    public void Backup_without_keys_is_restored_only_with_an_approval()
    {
        var desired = Desire("restore: {claim: backups, file: a.rdb}");
        var live = RunUntil<Promote>(desired, new(desired.Cluster)).WithServer(0, server => server with { RunId = "observed" });
        var approval = desired.Decide(live).Blocker?.Approval;

        Assert.NotNull(approval);
        Assert.Null(Simulate(desired.Approve(approval), live).Stop);
    }

    private static ValkeyLive PrepareImport(Version version) =>
        Simulate(Importing, new(Importing.Cluster)).End with
        {
            Source = (new("source", Follows: null, version), null),
        };

    private static ValkeyLive Wipe(ValkeyLive live, int index) =>
        live.WithServer(index, server => server with { Follows = index, IsLinked = false, Keys = 0, Offset = null });
}
