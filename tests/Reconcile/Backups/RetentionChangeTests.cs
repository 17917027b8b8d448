using GitOpsOperator.Reconcile.Backups.Catalog;

namespace GitOpsOperator.Reconcile.Tests.Backups;

public sealed class RetentionChangeTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 30, 3, 0, 0, TimeSpan.Zero);
    private static readonly RetentionPolicy Week = new(7, Retain: null, new("0 3 * * *"), Folder: null);

    [Theory]
    [InlineData(7, 6, "0 3 * * *", true)]
    [InlineData(2, 2, "0 3 * * *", true)]
    [InlineData(1, 2, "0 3 * * *", false)]
    [InlineData(4, 5, "0 3 * * *", false)]
    [InlineData(7, 30, "0 3 * * *", false)]
    [InlineData(7, 7, "30 5 * * *", false)]
    [InlineData(7, 7, "0 3 * * 0", false)]
    [InlineData(7, 7, "0 * * * *", true)]
    [InlineData(1, 7, "0 * * * *", false)]
    [InlineData(7, 14, "0 */12 * * *", false)]
    public void Loss_depends_on_the_existing_backups(int count, int keep, string cron, bool isLoss) =>
        Assert.Equal(
            isLoss,
            new RetentionChange(Daily(count), Week, Week with { Keep = keep, Schedule = new(cron) }).FindLoss() is not null
        );

    [Theory]
    [InlineData(14, "backups/", false)]
    [InlineData(10, "backups/", true)]
    [InlineData(0, "backups/", true)]
    [InlineData(0, "other/", false)]
    [InlineData(0, null, false)]
    public void Objects_are_lost_only_in_the_folder_that_is_pruned(int daily, string? folder, bool isLoss)
    {
        var previous = Week with { Retain = new(30, 0, 0), Folder = "backups/" };
        var desired = Week with { Retain = daily == 0 ? null : new(daily, 0, 0), Folder = folder };

        Assert.Equal(isLoss, new RetentionChange(Daily(10), previous, desired).FindLoss() is not null);
    }

    [Fact]
    public void Returning_to_a_bucket_without_its_periods_is_a_loss() =>
        Assert.NotNull(new RetentionChange(Daily(10), Week, Week with { Folder = "backups/" }).FindLoss());

    [Fact]
    public void Revert_of_a_raise_is_harmless_until_the_second_backup()
    {
        var month = Week with { Keep = 30 };
        var catalog = new BackupCatalog(new RetentionChange(Daily(7), Week, month).MarkNewestBackup()!);
        Assert.Null(new RetentionChange(catalog, month, Week).FindLoss());
        Assert.NotNull(new RetentionChange(catalog, month, Week with { Keep = 6 }).FindLoss());

        catalog = catalog.Add(new("immediate", null) { TakenAt = Now.AddHours(1) }, month.Keep, retention: null);
        Assert.Null(new RetentionChange(catalog, month, Week).FindLoss());

        catalog = catalog.Add(new("new", null) { TakenAt = Now.AddDays(1) }, month.Keep, retention: null);
        Assert.NotNull(new RetentionChange(catalog, month, Week).FindLoss());
    }

    private static BackupCatalog Daily(int count) =>
        new(
            from age in Enumerable.Range(0, count)
            select new StoredBackup(age < Week.Keep ? $"{age}" : null, $"uid/{age}") { TakenAt = Now.AddDays(-age), Store = new("backups") }
        );
}
