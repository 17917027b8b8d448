using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Reconcile.Tests.Backups;

public sealed class ScheduledBackupTests
{
    private static readonly DateTimeOffset Noon = new(2026, 12, 30, 12, 0, 0, TimeSpan.Zero);
    private static readonly BackupSettings Nightly = new(new("0 3 * * *"), Keep: 2);
    private static readonly BackupLive Idle = new(Noon) { ClaimUid = "claim" };
    private static readonly BackupLimits Limits = new(TimeSpan.FromMinutes(1), DataBytes: 600 << 20);

    [Theory]
    [InlineData(false, 14 * 60, false)]
    [InlineData(false, (15 * 60) + 10, true)]
    [InlineData(false, -60, true)]
    [InlineData(true, 9, false)]
    [InlineData(true, 10, true)]
    public void Next_attempt_follows_the_schedule_or_the_retry_delay(bool hasFailed, int minutes, bool isDue)
    {
        var history = RunAttempt(history: null, hasFailed ? "no space" : null);

        Assert.Equal(isDue, Create(history, Idle with { Now = Noon.AddMinutes(minutes) }).DecideNextAction() is BackupAction.Start);
    }

    [Theory]
    [InlineData("by-hand.db", 1, false)]
    [InlineData("by-hand.db", 16, true)]
    [InlineData("delete-1.db", 1, false)]
    [InlineData("delete-1.db", 16, true)]
    public void Request_neither_replaces_nor_adds_a_scheduled_backup(string request, int hours, bool isDue)
    {
        var live = Idle with { Now = Noon.AddHours(hours), Request = request };
        var history = RunAttempt(history: null, error: null);
        var start = Assert.IsType<BackupAction.Start>(Create(history, live).DecideNextAction());
        var pod = new BackupPod("pod", start.At, start.Settings) { Request = start.Request, Result = new("uid/b.rdb", Object: null) };

        history = Assert.IsType<BackupAction.Record>(Create(history, live with { Pod = pod }).DecideNextAction()).History;

        Assert.IsType<BackupAction.DeletePod>(Create(history, live with { Pod = pod }).DecideNextAction());
        Assert.Equal(isDue, Create(history, live).DecideNextAction() is BackupAction.Start { Request: null });
    }

    [Fact]
    public void Changed_settings_are_tried_at_once() =>
        Assert.IsType<BackupAction.Start>(
            new ScheduledBackups(Nightly with { Keep = 3 }, RunAttempt(history: null, "no space"), Idle, "uid").DecideNextAction()
        );

    [Theory]
    [InlineData("", "Progress")]
    [InlineData("fail", "Blocked")]
    [InlineData("fail fail", "Blocked")]
    [InlineData("fail pass", null)]
    [InlineData("pass fail fail", null)]
    public void Cluster_awaits_its_bucket_only_until_one_upload_has_succeeded(string outcomes, string? expected)
    {
        var settings = Nightly with { Store = new("backups") };
        BackupHistory? history = null;
        foreach (var (day, outcome) in outcomes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
        {
            history = RunAttempt(history, outcome == "fail" ? "access denied" : null, minutes: day * 24 * 60, settings);
        }

        Assert.Equal(expected, Create(history, Idle, settings).Schedule!.AwaitFirstUpload<object>()?.GetType().Name);
    }

    [Fact]
    public void Backup_on_a_deleted_claim_is_not_reported_and_is_repeated()
    {
        var backups = Create(RunAttempt(history: null, error: null), Idle with { ClaimUid = null });

        Assert.False(backups.Schedule!.CreateCondition(new([]), "backups", isOverdue: false).Status);
        Assert.Equal(new(LastBackupAt: null, NextBackupAt: Noon), backups.Schedule.CreateReport(new([])));
        Assert.IsType<BackupAction.Start>(backups.DecideNextAction());
    }

    [Theory]
    [InlineData(true, 2, 2)]
    [InlineData(false, 2, 2)]
    [InlineData(false, -2, null)]
    public void Report_shows_a_manual_snapshot_but_no_backup_of_a_predecessor(bool hasSucceeded, int takenHour, int? reportedHour)
    {
        var schedule = new BackupSchedule(Nightly, "uid", Noon) { FirstAttempt = Noon, LastSuccess = hasSucceeded ? Noon : null };

        var report = schedule.CreateReport(new([new("a.db", Object: null) { TakenAt = Noon.AddHours(takenHour) }]));

        Assert.Equal(reportedHour, (int?)(report.LastBackupAt - Noon)?.TotalHours);
        Assert.Equal(hasSucceeded ? Nightly.GetNextStart(Noon, "uid") : Noon, report.NextBackupAt);
    }

    [Theory]
    [InlineData(15, "Verified")]
    [InlineData(17, "Overdue")]
    public void Backup_that_does_not_start_is_reported_after_an_hour(int hours, string reason)
    {
        var history = RunAttempt(history: null, error: null);
        var schedule = Create(history, Idle).Schedule!;

        Assert.Equal(
            reason,
            schedule.CreateCondition(new([history.LastSuccess!]), "backups", schedule.IsOverdue(Noon.AddHours(hours))).Reason
        );
    }

    [Fact]
    public void Request_gets_one_attempt_that_starts_after_it()
    {
        var live = Idle with { Request = "now.db" };
        BackupAction? Decide(BackupHistory? history, BackupPod? pod = null) =>
            new ScheduledBackups(settings: null, history, live with { Pod = pod }, "uid").DecideNextAction();
        var start = Assert.IsType<BackupAction.Start>(Decide(history: null));
        var earlierPod = new BackupPod("pod", start.At, start.Settings) { Error = "no space" };

        Assert.IsType<BackupAction.Start>(Decide(Assert.IsType<BackupAction.Record>(Decide(history: null, earlierPod)).History));
        Assert.Null(Decide(Assert.IsType<BackupAction.Record>(Decide(history: null, earlierPod with { Request = start.Request })).History));
    }

    [Fact]
    public void Failures_keep_the_time_since_which_a_backup_is_late()
    {
        var history = RunAttempt(RunAttempt(history: null, "no space"), "no space", minutes: 10);

        Assert.Equal(new(LastBackupAt: null, NextBackupAt: Noon), Create(history, Idle).Schedule!.CreateReport(new([])));
    }

    [Theory]
    [InlineData("ContainerCreating", 14, null)]
    [InlineData("ContainerCreating", 16, "cannot start")]
    [InlineData("ImagePullBackOff", 0, null)]
    [InlineData("ImagePullBackOff", 2, "cannot pull")]
    [InlineData("Running", 24, null)]
    [InlineData("Running", 26, "has not finished")]
    [InlineData("Completed", 0, "no result")]
    [InlineData("OOMKilled", 0, "OOMKilled")]
    public void Pod_without_a_result_fails_in_time(string state, int minutes, string? expected)
    {
        var container = state switch
        {
            "Running" => new V1ContainerState { Running = new() },
            "Completed" => new() { Terminated = new() { ExitCode = 0 } },
            "OOMKilled" => new()
            {
                Terminated = new() { ExitCode = 137, Reason = state },
            },
            _ => new() { Waiting = new() { Reason = state } },
        };
        var pod = new V1Pod
        {
            Metadata = new() { Annotations = BackupPod.RenderAnnotations(new(Noon, "digest")) },
            Status = new() { ContainerStatuses = [new() { Name = BackupPod.StoreContainer, State = container }] },
        };

        var observed = BackupLive.Read(pod, claim: null, Noon.AddMinutes(minutes), Limits).Pod!;

        Assert.Null(observed.Result);
        Assert.Equal(expected is null, observed.Error is null);
        Assert.Contains(expected ?? "", observed.Error ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pruning_spares_other_files_and_the_backups_of_a_previous_cluster()
    {
        var volume = Directory.CreateTempSubdirectory("backups-");
        string[] kept = ["old/20260101-000000.rdb", "uid/20261229-030000.rdb", "uid/before-upgrade.rdb", "uid/20261201-030000.rdb"];
        foreach (var path in kept.Concat(["uid/20261228-030000.rdb", "partial"]).Select(name => Path.Combine(volume.FullName, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, "data", TestContext.Current.CancellationToken);
        }

        var file = new BackupFile(volume.FullName, "shop/carts", "uid", Noon, ".rdb", Keep: 2) { Spared = [kept[^1]] };
        var stored = await file.StoreAndPruneAsync(store: null, TestContext.Current.CancellationToken);
        var remaining = volume
            .GetFiles("*", SearchOption.AllDirectories)
            .Select(entry => Path.GetRelativePath(volume.FullName, entry.FullName));
        volume.Delete(recursive: true);

        Assert.Equal("uid/20261230-120000.rdb", stored.File);
        Assert.Equal(4, stored.Bytes);
        Assert.Equal(kept.Append(stored.File!).ToHashSet(), remaining.ToHashSet());
    }

    private static ScheduledBackups Create(BackupHistory? history, BackupLive live, BackupSettings? settings = null) =>
        new(settings ?? Nightly, history, live, "uid");

    private static BackupHistory RunAttempt(BackupHistory? history, string? error, int minutes = 0, BackupSettings? settings = null)
    {
        var live = Idle with { Now = Noon.AddMinutes(minutes) };
        var start = Assert.IsType<BackupAction.Start>(Create(history, live, settings).DecideNextAction());
        var running = new BackupPod("pod", start.At, start.Settings);
        Assert.Null(Create(history, live with { Pod = running }, settings).DecideNextAction());

        live = live with { Pod = running with { Error = error, Result = error is null ? new("uid/a.rdb", Object: null) : null } };
        var recorded = Assert.IsType<BackupAction.Record>(Create(history, live, settings).DecideNextAction()).History;
        Assert.IsType<BackupAction.DeletePod>(Create(recorded, live, settings).DecideNextAction());
        return recorded;
    }
}
