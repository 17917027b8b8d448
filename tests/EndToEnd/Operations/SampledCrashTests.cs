using GitOpsOperator.EndToEnd.Tests.Etcd.Backups;
using GitOpsOperator.EndToEnd.Tests.Etcd.Failures;
using GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;
using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Runs one <see cref="CrashAtEveryWrite"/> of the nightly tier, and kills the operator at a sample of its writes.</summary>
public sealed class SampledCrashTests
{
    /// <summary>Each stride selects about four writes of its change, because every kill takes several seconds.</summary>
    private static readonly (string Name, int Stride, Func<Task> RunAsync)[] Walks =
    [
        ("etcd scale-up", 6, () => ChangeEtcdAsync("grow")),
        ("etcd scale-down", 5, () => ChangeEtcdAsync("shrink")),
        ("etcd upgrade", 5, () => ChangeEtcdAsync("upgrade")),
        ("etcd member replacement", 5, () => ChangeEtcdAsync("replace")),
        ("etcd encryption", 10, () => ChangeEtcdAsync("encrypt")),
        ("etcd backup", 1, new BackupTests().Backup_completes_after_a_crash_at_any_write),
        ("etcd restore", 4, new RestoreTests().Restore_completes_with_its_data_after_a_crash_at_any_write),
        ("etcd quorum recovery", 7, new RestoreTests().Quorum_recovery_completes_after_a_crash_at_any_write),
        ("etcd import", 5, new ImportTests().Import_completes_after_a_crash_at_any_write),
        ("Prometheus configuration", 1, new PrometheusCrashTests().Configuration_change_completes_after_a_crash_at_any_write),
        ("Prometheus upgrade", 2, new PrometheusCrashTests().Version_upgrade_completes_after_a_crash_at_any_write),
        ("Prometheus volume expansion", 2, new PrometheusCrashTests().Volume_expansion_completes_after_a_crash_at_any_write),
        ("Prometheus retention", 2, new PrometheusCrashTests().Retention_change_completes_after_a_crash_at_any_write),
    ];

    [Fact]
    public async Task Change_completes_after_crashes_at_sampled_writes()
    {
        var seed = MatrixSample.Seed ?? TestSeed.Choose();
        var (name, stride, runAsync) = Walks[seed % Walks.Length];
        var offset = seed / Walks.Length % stride;
        TestContext.Current.TestOutputHelper?.WriteLine($"seed {seed} selects: {name}, one in {stride} writes from write {offset + 1}");

        await CrashAtEveryWrite.SampleAsync(runAsync, position => position % stride == offset);
    }

    private static Task ChangeEtcdAsync(string change) => new CrashAtBoundariesTests().Change_completes_after_a_crash_at_any_write(change);
}
