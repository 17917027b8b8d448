using System.Text;
using GitOpsOperator.Domains.Valkey.Backups;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Steps;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Preflight.Admission;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Tests.Backups;

public sealed class BackupRuleTests
{
    private const string Nightly = "backup: {schedule: '0 3 * * *'}";

    private static readonly DateTimeOffset Now = new(2026, 12, 30, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(3, 2)]
    public void Backup_copies_a_replica_if_there_is_one(int size, int source)
    {
        var desired = ValkeyTestStates.Desire(Nightly, $"size: {size}");

        Assert.Equal(source, Assert.IsType<StartBackup>(Decide(desired, Observe(desired))).Index);
    }

    [Theory]
    [InlineData(Nightly, true)]
    [InlineData("backup: {schedule: '0 3 * * *', s3: {bucket: backups}}", false)]
    public void Status_converges_during_the_first_backup_only_without_a_bucket(string backup, bool isConverged)
    {
        var desired = ValkeyTestStates.Desire(backup);

        var decision = BackupRules.DecideWithoutBackupStep(desired, Observe(desired), view: null);

        Assert.Equal(isConverged, decision is Decision<ValkeyStep>.Converged);
    }

    [Fact]
    public void Lower_retention_waits_for_an_approval_while_backups_continue()
    {
        var (live, lower) = (WithBackups(Keep(7), 3), Keep(2));

        var digest = ValkeyForecast.ComputePlan(lower, live).Stop?.Approval;

        Assert.NotNull(digest);
        Assert.IsType<StartBackup>(Decide(lower, live));
        Assert.Equal(7, ValkeyForecast.Simulate(lower, live).End.Record!.BackupState.Keep);
        var later = live with { Record = live.Record! with { Catalog = WithBackups(Keep(7), 5).Record!.Catalog } };
        var approvedPlan = ValkeyForecast.ComputePlan(lower.Approve(digest), later);
        Assert.Null(approvedPlan.Stop);
        Assert.Single(approvedPlan.Steps, step => step is { Risk: RiskClass.Data, Minor: false });
    }

    [Theory]
    [InlineData("backup: {schedule: '0 3 * * *', keep: 30}")]
    [InlineData("backup: {schedule: '@weekly', keep: 4}")]
    [InlineData("size: 3")]
    public void Longer_or_removed_retention_and_its_revert_are_harmless(string field)
    {
        var forward = ValkeyForecast.Simulate(ValkeyTestStates.Desire(field), WithBackups(Keep(4), 4));
        var revert = ValkeyForecast.Simulate(Keep(4), forward.End);

        Assert.Null(forward.Stop ?? revert.Stop);
        Assert.DoesNotContain(forward.Steps.Concat(revert.Steps), step => step.ListEffects().Any());
    }

    [Fact]
    public void Plan_rehearses_the_backup_of_a_cluster_that_does_not_exist_yet()
    {
        var desired = ValkeyTestStates.Desire(Nightly);

        Assert.Collection(
            BackupRules.ListWrites(desired, new(desired.Cluster)),
            write => Assert.True(write is ObjectWrite.Apply(V1PersistentVolumeClaim)),
            write => Assert.True(write is ObjectWrite.Apply(V1Pod))
        );
    }

    [Fact]
    public void Every_prefix_of_a_backup_can_be_restored() =>
        Assert.Single(ValkeyTestStates.Read("restore: {file: _backups/.a/-b/1.rdb, s3: {bucket: backups}}").Manifests);

    [Fact]
    public void Backup_fails_if_no_replica_has_all_writes()
    {
        var desired = ValkeyTestStates.Desire(Nightly);
        var live = Observe(desired).WithServer(1, _ => null).WithServer(2, server => server with { HasSkippedCommands = true });

        Assert.Equal("BackupFailed", BackupRules.Decide(desired, live, plannerDecision: null)!.Describe().Warning?.Reason);
    }

    [Fact]
    public void Backup_yields_to_a_failover_a_change_and_a_suspension()
    {
        var desired = ValkeyTestStates.Desire(Nightly);
        var live = Observe(desired);

        Assert.Null(Decide(desired, ValkeyTestStates.LosePrimary(live)));
        Assert.Null(BackupRules.Decide(desired, ValkeyTestStates.LosePrimary(live), plannerDecision: null));
        Assert.Null(Decide(ValkeyTestStates.Desire(Nightly, "size: 4"), live));
        Assert.Null(BackupRules.Decide(desired, live, new Decision<ValkeyStep>.Progress(WaitKind.Clearance, "a restart")));
        Assert.Null(Decide(ValkeyTestStates.Desire(Nightly, "suspend: true"), live));
    }

    [Fact]
    public void Backup_runs_while_a_manifest_is_refused()
    {
        var live = Observe(ValkeyTestStates.Desire(Nightly));
        var refused = ValkeyTestStates.Desire(Nightly, "storage: {size: 1Gi}");

        Assert.NotNull(refused.Decide(live).Blocker);
        Assert.IsType<StartBackup>(Decide(refused, live));
    }

    [Fact]
    public void Enabling_backups_changes_no_pod() =>
        Assert.False(ValkeyTestStates.Converge(ValkeyTestStates.Desire()).Record!.ChangesPods(ValkeyTestStates.Desire(Nightly).Spec));

    [Fact]
    public void Backup_pod_is_admitted_by_the_network_policy_but_is_no_member()
    {
        var desired = ValkeyTestStates.Desire(
            Nightly,
            "networkPolicy: {clients: []}",
            "podLabels: {team: shop, tier: cache}",
            "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
                + "[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {tier: cache}}}]}}"
        );
        var live = Observe(desired);
        var member = new ValkeyRendering(desired, live.Record!).RenderStatefulSet(2, existing: null).Spec.Template.Spec;
        var pod = new BackupRendering(desired, live.Record!).RenderPod(live.Slots[2], member, new(Now, "digest"), "operator");

        var policy = Render<V1NetworkPolicy>(ObjectType.NetworkPolicy);
        Assert.Contains(policy.Spec.Ingress[0].FromProperty, peer =>
            peer.NamespaceSelector is null && Selects(peer.PodSelector.MatchLabels)
        );
        Assert.False(Selects(Render<V1Service>(ObjectType.PeerService).Spec.Selector));
        Assert.False(Selects(Render<V1PodDisruptionBudget>(ObjectType.DisruptionBudget).Spec.Selector.MatchLabels));
        Assert.Equal(("shop", null), (pod.GetLabel("team"), pod.GetLabel("tier")));
        Assert.True(pod.Spec.SecurityContext is { RunAsNonRoot: true, SeccompProfile.Type: "RuntimeDefault" });
        Assert.All(pod.Spec.InitContainers.Concat(pod.Spec.Containers), container =>
            Assert.True(container.SecurityContext is { AllowPrivilegeEscalation: false, Capabilities.Drop: ["ALL"] })
        );

        T Render<T>(ObjectType type) => (T)new ValkeyRendering(desired, live.Record!).Render(new(type), routedIndex: 0, existing: null);

        bool Selects(IDictionary<string, string> selector) => selector.All(label => pod.GetLabel(label.Key) == label.Value);
    }

    [Theory]
    [InlineData("\n\n$EOF:marker\r\ndatamarker", true)]
    [InlineData("$4\r\ndata", true)]
    [InlineData("$EOF:marker\r\ndatamark", false)]
    [InlineData("$5\r\ndata", false)]
    [InlineData("-NOMASTERLINK\r\n", false)]
    public async Task Save_succeeds_only_with_the_complete_file(string response, bool isComplete)
    {
        var path = Path.GetTempFileName();
        await using var server = new ScriptedServer($"+OK\r\n+OK\r\n{response}");

        var error = await Record.ExceptionAsync(() =>
            SaveCommand.SaveAsync(server, "secret", "9.1.0", path, TestContext.Current.CancellationToken)
        );
        var content = await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken);
        File.Delete(path);

        Assert.True(isComplete ? error is null && content == "data" : error is IOException, $"{error} {content}");
    }

    [Theory]
    [InlineData(BackupKind.Manual, true)]
    [InlineData(BackupKind.Scheduled, false)]
    public void Request_deletes_only_a_manual_snapshot(BackupKind kind, bool isDeleted)
    {
        var backup = new StoredBackup("uid/1.rdb", Object: null) { TakenAt = Now.AddDays(-1), Kind = kind };
        var live = Observe(Keep(2));
        live = live with
        {
            Record = live.Record! with { Catalog = [backup] },
            Backup = new(Now) { ClaimUid = "claim", Request = SnapshotRequest.CreateDeletionName(Now, backup) },
        };

        var step = Decide(Keep(2), live);

        Assert.Equal(isDeleted, step is StartBackup);
        Assert.Equal(
            isDeleted ? null : SnapshotRequest.MissingTargetError,
            ((step as RecordBackup)?.Record as ValkeyRecord)?.Backups?.RequestError
        );
    }

    [Theory]
    [InlineData("no space left on device", null)]
    [InlineData(null, "uid/manual.rdb")]
    public void Request_keeps_its_own_outcome_after_a_scheduled_backup(string? error, string? file)
    {
        var lastWeek = new StoredBackup("uid/last-week.rdb", Object: null) { Kind = BackupKind.Manual };
        var record = Observe(Keep(2)).Record! with { Catalog = [lastWeek] };
        var request = SnapshotRequest.CreateFileName(Now, TimeSpan.Zero);

        RecordAttempt(new(Now) { Request = request }, error, file);
        RecordAttempt(new(Now.AddDays(1)), error is null ? "denied" : null, error is null ? null : "uid/scheduled.rdb");

        var configMap = new V1ConfigMap { Data = new Dictionary<string, string> { [ValkeyRecord.Key] = record.Serialize() } };
        Assert.Equal(new(request, file, error), new ValkeyBackupRecords().Read(configMap)!.LastRequest);

        void RecordAttempt(BackupLive live, string? podError, string? podFile)
        {
            BackupAction? DecideAction(BackupLive observed) =>
                new ScheduledBackups(record.Spec.Backup, record.Backups, observed, "uid").DecideNextAction();

            var start = Assert.IsType<BackupAction.Start>(DecideAction(live));
            var pod = new BackupPod("pod", start.At, start.Settings)
            {
                Request = start.Request,
                Error = podError,
                Result = podFile is null ? null : new(podFile, Object: null),
            };
            record = record with { Backups = Assert.IsType<BackupAction.Record>(DecideAction(live with { Pod = pod })).History };
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("no space left on device")]
    public void Record_without_a_catalog_lists_its_backups_and_the_outcome_of_its_request(string? error)
    {
        var newest = new StoredBackup("uid/20261230-030000.rdb", Object: null) { OlderFiles = ["20261229-030000.rdb"] };
        var history = new BackupHistory(Now, "digest", Now)
        {
            LastSuccess = newest,
            Request = "by-hand.db",
            Error = error,
        };
        var record = Observe(Keep(2)).Record! with { Backups = history };
        var configMap = new V1ConfigMap { Data = new Dictionary<string, string> { [ValkeyRecord.Key] = record.Serialize() } };

        var recorded = new ValkeyBackupRecords().Read(configMap)!;

        Assert.Equal([newest.File, "uid/20261229-030000.rdb"], recorded.Catalog.Backups.Select(backup => backup.File));
        Assert.Equal(new("by-hand.db", newest.File, error), recorded.LastRequest);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("access denied")]
    public void Backups_after_edits_replace_no_scheduled_backup(string? firstError)
    {
        var live = Observe(Keep(2));
        Attempt(Now.AddDays(-1), "yesterday");
        Attempt(Now, "today");

        foreach (var hour in Enumerable.Range(1, 3))
        {
            var edited = ValkeyTestStates.Desire($"backup: {{schedule: '{hour} 2 * * *', keep: 2}}");
            live = live with { Record = live.Record! with { Spec = edited.Spec } };
            if (firstError is not null)
            {
                Attempt(Now.AddHours(hour), "failed", firstError);
            }

            Attempt(Now.AddHours(hour + 0.5), $"edit-{hour}");
        }

        Assert.Equal(["edit-3", "edit-2", "today", "yesterday"], ListFiles());
        Attempt(Now.AddDays(1), "tomorrow");
        Attempt(Now.AddDays(2), "later");
        Assert.Equal(["later", "tomorrow"], ListFiles());

        IEnumerable<string?> ListFiles() => live.Record!.ReadCatalog().Backups.Select(backup => backup.File);

        void Attempt(DateTimeOffset time, string file, string? error = null)
        {
            BackupAction? DecideAction(BackupPod? pod) =>
                new ScheduledBackups(
                    live.Record!.Spec.Backup,
                    live.Record.Backups,
                    new(time) { ClaimUid = "claim", Pod = pod },
                    "uid"
                ).DecideNextAction();

            var start = Assert.IsType<BackupAction.Start>(DecideAction(pod: null));
            var pod = new BackupPod("pod", start.At, start.Settings) { Error = error, Result = error is null ? new(file, null) : null };
            var history = Assert.IsType<BackupAction.Record>(DecideAction(pod)).History;
            live = live with { Record = live.Record!.WithBackups(live.Record.BackupState.WithOutcome(history, restoredName: null)) };
        }
    }

    private static ValkeyDesired Keep(int count) => ValkeyTestStates.Desire($"backup: {{schedule: '0 3 * * *', keep: {count}}}");

    private static ValkeyLive WithBackups(ValkeyDesired desired, int count)
    {
        var live = Observe(desired);
        var backups = Enumerable.Range(1, count).Select(age => new StoredBackup($"uid/{age}.rdb", null) { TakenAt = Now.AddDays(-age) });
        return live with
        {
            Record = live.Record! with { Catalog = [.. backups] },
            Backup = new(Now) { ClaimUid = "claim" },
        };
    }

    private static ValkeyLive Observe(ValkeyDesired desired) => ValkeyTestStates.Converge(desired) with { Backup = new BackupLive(Now) };

    private static BackupStep? Decide(ValkeyDesired desired, ValkeyLive live) => BackupRules.Decide(desired, live, desired.Decide(live));

    private sealed class ScriptedServer(string replies) : MemoryStream(Encoding.ASCII.GetBytes(replies))
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => default;
    }
}
