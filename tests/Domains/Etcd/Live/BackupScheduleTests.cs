using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Tests when a scheduled backup is due, using simulated time.</summary>
public sealed class BackupScheduleTests
{
    private static readonly DateTimeOffset Night = new(2026, 12, 21, 3, 0, 0, TimeSpan.Zero);

    [Fact]
    public void First_backup_runs_immediately_and_later_backups_run_nightly()
    {
        var record = Record(null);
        var taken = new List<DateTimeOffset>();
        for (var now = Night.AddHours(9); now < Night.AddDays(30); now = now.AddMinutes(7))
        {
            if (ScheduledSnapshots.FindDueSnapshot(record, activeFile: null, now) is { } file)
            {
                taken.Add(now);
                record = Record(new(ScheduledSnapshots.ParseStartTime(file)!.Value, ScheduledSnapshots.ParseStartTime(file), null));
            }
        }

        Assert.Equal(30, taken.Count);
        Assert.All(taken.Skip(1), time => Assert.InRange(time.TimeOfDay, TimeSpan.FromHours(3), TimeSpan.FromHours(3.3)));
    }

    [Fact]
    public void Missed_backups_result_in_a_single_backup()
    {
        var away = Record(new(Night, Night, null));
        var file = ScheduledSnapshots.FindDueSnapshot(away, null, Night.AddDays(5));

        Assert.Equal("scheduled-20261226-0300.db", file);
        Assert.Null(
            ScheduledSnapshots.FindDueSnapshot(
                Record(new(ScheduledSnapshots.ParseStartTime(file!)!.Value, null, null)),
                null,
                Night.AddDays(5).AddHours(1)
            )
        );
    }

    [Fact]
    public void Backup_is_due_immediately_after_the_snapshot_PVC_is_deleted()
    {
        var record = Record(new(Night, Night, null));

        Assert.Equal(
            "scheduled-20261221-0400.db",
            ScheduledSnapshots.FindDueSnapshot(record, null, Night.AddHours(1), isClaimDeleted: true)
        );
    }

    [Fact]
    public void Changed_settings_are_tried_at_once()
    {
        var record = Record(new(Night, Night, null) { Settings = BackupSettings.ComputeDigest(new(new("0 3 * * *"), 6)) });

        var file = ScheduledSnapshots.FindDueSnapshot(record, null, Night.AddHours(1));

        Assert.Equal(Night.AddHours(1), ScheduledSnapshots.ParseStartTime(file!));
        Assert.Equal("Edit", $"{KeptSnapshot.GetKind(file)}");
    }

    [Theory]
    [InlineData(2, "edit-20261221-0500.db")]
    [InlineData(25, "scheduled-20261222-0400.db")]
    public void Retry_counts_as_scheduled_only_after_a_scheduled_time(int hours, string file) =>
        Assert.Equal(
            file,
            ScheduledSnapshots.FindDueSnapshot(Record(new(Night.AddHours(1), Night, "denied")), null, Night.AddHours(hours))
        );

    [Fact]
    public void Running_backup_keeps_its_name_and_failed_backup_is_retried()
    {
        var before = Record(new(Night.AddDays(-1), Night.AddDays(-1), null));
        Assert.Equal(
            "scheduled-20261221-0300.db",
            ScheduledSnapshots.FindDueSnapshot(before, "scheduled-20261221-0300.db", Night.AddMinutes(20))
        );

        // The first backup also keeps its name, although the record has no earlier backup.
        Assert.Equal(
            "scheduled-20261221-0300.db",
            ScheduledSnapshots.FindDueSnapshot(Record(null), "scheduled-20261221-0300.db", Night.AddMinutes(20))
        );

        var failed = Record(new(Night, Night.AddDays(-2), "no space left on device"));
        Assert.Null(ScheduledSnapshots.FindDueSnapshot(failed, "scheduled-20261221-0300.db", Night.AddMinutes(9)));
        Assert.Equal(
            "scheduled-20261221-0310.db",
            ScheduledSnapshots.FindDueSnapshot(failed, "scheduled-20261221-0300.db", Night.AddMinutes(10))
        );

        // Deleting the snapshot PVC triggers an immediate retry.
        Assert.Equal(
            "scheduled-20261221-0301.db",
            ScheduledSnapshots.FindDueSnapshot(failed, null, Night.AddMinutes(1), isClaimDeleted: true)
        );
        Assert.Equal(
            "scheduled-20261221-0301.db",
            ScheduledSnapshots.FindDueSnapshot(failed, "scheduled-20261221-0301.db", Night.AddMinutes(2))
        );
    }

    [Fact]
    public void Future_timestamp_in_the_record_does_not_skip_a_backup()
    {
        var ahead = Night.AddDays(200);

        var file = ScheduledSnapshots.FindDueSnapshot(Record(new(ahead, ahead, null)), null, Night);

        Assert.Equal("scheduled-20261221-0300.db", file);
        Assert.Equal(
            file,
            ScheduledSnapshots.FindDueSnapshot(Record(new(ahead, null, "no space left on device")), file, Night.AddMinutes(1))
        );
        Assert.Null(ScheduledSnapshots.FindDueSnapshot(Record(new(Night, Night, null)), null, Night.AddMinutes(1)));
    }

    /// <summary>The per-cluster delay must never cause a second backup in the same night.</summary>
    [Fact]
    public void Backups_of_many_clusters_are_spread_over_ten_minutes()
    {
        var backup = new BackupSettings(new("0 3 * * *"), 7);

        var minutes = Enumerable
            .Range(0, 1000)
            .Select(cluster => backup.GetNextStart(Night.AddHours(-1), $"{cluster:x8}")!.Value)
            .ToArray();

        Assert.All(minutes, minute => Assert.InRange(minute, Night, Night.AddMinutes(9)));
        Assert.All(minutes.CountBy(minute => minute), many => Assert.InRange(many.Value, 50, 200));
        Assert.All(minutes, minute => Assert.True(backup.GetNextStart(minute, "any") >= Night.AddDays(1)));
        Assert.Equal(Night.AddMinutes(1), new BackupSettings(new("* * * * *"), 7).GetNextStart(Night, "any"));
        Assert.Equal(Night.AddMinutes(1), new BackupSettings(new("@every_second"), 7).GetNextStart(Night, "any"));
    }

    /// <summary>In Berlin, clocks move from 02:00 to 03:00 on March 28, 2027, and move back on October 31.</summary>
    [Theory]
    [InlineData("2027-01-10", "01:30")]
    [InlineData("2027-07-10", "00:30")]
    [InlineData("2027-03-28", "01:00")]
    [InlineData("2027-10-31", "00:30")]
    public void Schedule_follows_its_time_zone_across_daylight_saving_changes(string day, string utc)
    {
        var schedule = new CronSchedule("30 2 * * *", "Europe/Berlin");

        var next = schedule.GetNextOccurrence(DateTimeOffset.Parse($"{day}T00:00Z", CultureInfo.InvariantCulture));

        Assert.Equal($"{day} {utc}", next!.Value.UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture));
    }

    [Fact]
    public void No_backup_is_due_before_bootstrap_or_without_a_schedule()
    {
        Assert.Null(ScheduledSnapshots.FindDueSnapshot(null, null, Night));
        Assert.Null(ScheduledSnapshots.FindDueSnapshot(Record(null) with { ClusterId = null }, null, Night));
        Assert.Null(ScheduledSnapshots.FindDueSnapshot(EtcdTestStates.Running(3).Record, null, Night));
        Assert.Null(ScheduledSnapshots.ParseStartTime("by-hand-20261221-0300.db"));
    }

    private static EtcdRecord Record(ScheduledSnapshot? last)
    {
        var record = EtcdTestStates.Running(3).Record!;
        return record with
        {
            Accepted = record.Accepted! with { Spec = record.Accepted.Spec with { Backup = new BackupSettings(new("0 3 * * *"), 7) } },
            Scheduled = last,
        };
    }
}
