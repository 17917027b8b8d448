using GitOpsOperator.Reconcile.Status;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class ImportTests
{
    private const string Redis =
        "run_id:source\r\nrole:master\r\nredis_version:8.8.0\r\nused_memory:1000\r\nmaster_repl_offset:9\r\nsync_full:7\r\n"
        + "db0:keys=5,expires=0\r\ndb0_distrib_strings_sizes:1=2,16=3\r\n";

    private static readonly ValkeyDesired Importing = Desire("importFrom: {endpoint: 'old:6379'}", "metrics: {}");
    private static readonly ValkeyDesired Ended = Desire("metrics: {}");

    [Fact]
    public void Size_statistics_of_Redis_are_not_counted_as_keys() => Assert.Equal(5, Prepare(Redis).Source.State!.Keys);

    [Theory]
    [InlineData("8.8.0", "relaxed")]
    [InlineData("7.4.0", "relaxed")]
    [InlineData("7.2.11", "strict")]
    public void Member_reads_foreign_files_from_the_start_of_the_import_and_after_its_end(string version, string check)
    {
        var starting = RunUntil<StartImport>(Importing, Prepare($"redis_version:{version}\r\n{Redis}"));
        var serving = Converge(Ended, Simulate(Importing, starting).End);

        Assert.Equal(check, starting.Primary.Server!.Settings!.FindValue("rdb-version-check"));
        Assert.Equal(check, serving.Record!.Settings.FindValue("rdb-version-check"));
    }

    [Theory]
    [InlineData("role:slave", "it is a replica")]
    [InlineData("cluster_enabled:1", "cluster mode")]
    [InlineData("db16:keys=1", "database 16")]
    public void Refusal_names_its_reason(string line, string reason) =>
        Assert.EndsWith(reason, Simulate(Importing, Prepare($"{line}\r\n{Redis}")).Stop?.Reason, StringComparison.Ordinal);

    [Theory]
    [InlineData(2, ServerState.ImportedServer, false, false)]
    [InlineData(3, ServerState.ImportedServer, false, true)]
    [InlineData(3, ServerState.ImportedServer, true, false)]
    [InlineData(1, 0, false, false)]
    [InlineData(2, 0, false, true)]
    public void Attempt_fails_after_two_copies_that_the_member_has_not_loaded(int copies, int follows, bool isLinked, bool isFailing) =>
        Assert.Equal(isFailing, ImportAttempt.IsFailing(Copy(copies, follows, isLinked)));

    [Fact]
    public void Failed_import_stays_stopped_until_its_pod_is_replaced()
    {
        var stopped = Simulate(Importing, Copy(copies: 3, ServerState.ImportedServer, isLinked: false) with { ImportFailure = "streams" });
        var restarted = stopped.End.WithMember(0, member => member with { Pod = member.Pod! with { Uid = "new" } });

        Assert.IsType<StopImport>(stopped.Actions[^1]);
        Assert.EndsWith("streams", stopped.Stop?.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(Simulate(Ended, stopped.End).Actions, step => step is Promote or StartImport);
        Assert.Contains(Simulate(Importing, restarted).Actions, step => step is StartImport);
    }

    [Fact]
    public void Copies_for_other_replicas_do_not_count_while_the_member_is_linked()
    {
        var linked = Simulate(Importing, Copy(copies: 9, ServerState.ImportedServer, isLinked: true)).End;

        Assert.False(ImportAttempt.IsFailing(linked.WithServer(0, server => server with { IsLinked = false })));
    }

    [Fact]
    public void Skipped_command_blocks_the_import_and_its_end()
    {
        var live = Simulate(Importing, Prepare(Redis)).End.WithServer(0, server => server with { HasSkippedCommands = true });

        Assert.Equal(ValkeyBlockers.Importing, Simulate(Importing, live).Stop?.Kind);
        Assert.DoesNotContain(Simulate(Ended, live).Actions, step => step is Promote);
    }

    [Fact]
    public void Current_copy_has_its_exporter_user_and_reports_nothing_that_pages()
    {
        var forecast = Simulate(Importing, Prepare(Redis));

        var report = ValkeyReport.Create(Importing, forecast.End, Importing.Decide(forecast.End), note: null);

        Assert.False(forecast.End.Primary.Server!.HasOutdatedPasswords);
        Assert.Equal(ClusterPhase.Progressing, report.Phase);
        Assert.True(Assert.Single(report.Members).Healthy);
        Assert.Null(report.Outage);
    }

    private static ValkeyLive Prepare(string sourceInfo)
    {
        var live = Simulate(Importing, new(Importing.Cluster)).End;
        return live with { Source = (new ServerInfo(sourceInfo).ToState(live.Names, ServerState.ImportedServer, import: null), null) };
    }

    private static ValkeyLive Copy(int copies, int follows, bool isLinked)
    {
        var live = RunUntil<StartImport>(Importing, Prepare(Redis))
            .WithServer(0, server => server with { Follows = follows, IsLinked = isLinked });
        return live with { Source = (live.Source.State! with { FullCopies = live.Source.State.FullCopies + copies }, null) };
    }
}
