using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>Checks that plans and statuses describe the state that a change really produces.</summary>
[Tier(Tier.Long)]
public sealed class ResultingStateTests : IDisposable
{
    private readonly ClusterScenario _cluster = new("new");

    private SimulatedScenario Day => _cluster.Day;

    private PlanForecast Plan => Day.LastPlan!.Value.Plan;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void StorageClass_change_replaces_members_without_data_loss_and_steers_each_successor()
    {
        Run("{size: 3}", "{storage: {storageClassName: fast}}");

        Assert.Equal(new(Add: 0, Remove: 0, Replace: 3, Restart: 0), Plan.Summary);
        Assert.Empty(Plan.Effects);
        Assert.Equal(["replace 3 members one at a time, and keep all keys"], Plan.Outline);
        var preferences = Day
            .Kubernetes.Pods.Single(pod => pod.Name() == "orders-5-0")
            .Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution;
        Assert.Equal(["orders-3", "orders-4"], preferences[^1].PodAffinityTerm.LabelSelector.MatchExpressions[0].Values);
    }

    [Fact]
    [Tier(Tier.Test)]
    public void Naming_the_class_of_the_PVCs_keeps_the_pods_until_another_change()
    {
        List<string> ListPods() => [.. Day.Kubernetes.Pods.Select(pod => pod.Uid()).Order(StringComparer.Ordinal)];

        Day.Kubernetes.ReportsRevisions = true;
        Run("{size: 3, backup: null}");
        Array.ForEach([0, 1, 2], index => Day.Kubernetes.AssignClass(index, "standard"));
        var pods = ListPods();
        _cluster.Pass(seconds: 5);

        Run("{storage: {storageClassName: standard}}");
        _cluster.Pass(seconds: 60);

        Assert.Equal(new(Add: 0, Remove: 0, Replace: 0, Restart: 0), Plan.Summary);
        Assert.Equal(pods, ListPods());
        Assert.DoesNotContain(Day.Report!.Drifts, drift => drift.Fact.IsDrift);
        Run("{resources: {requests: {cpu: 200m}}}");
        Assert.Equal(new(Add: 0, Remove: 0, Replace: 0, Restart: 3), Plan.Summary);
    }

    [Theory]
    [InlineData("aabbc")]
    [InlineData("abcab")]
    public void Scale_down_keeps_one_member_in_each_zone_even_after_restarts(string zones)
    {
        var live = EtcdTestStates.Running(5);
        live = live with
        {
            Members = [.. live.Members.Select(member => member with { Pod = member.Pod! with { Zone = $"{zones[member.Index]}" } })],
        };

        Assert.Equal(
            "abc",
            string.Concat(
                EtcdTestStates.AtRest(EtcdTestStates.Desired(3, version: "3.5.30"), live).Members.Select(member => zones[member.Index])
            )
        );
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("{}", "{rotate: a}", false)]
    [InlineData("{}", "{issuer: {secret: company-ca}}", false, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("{}", "{rotate: a, overlap: 0s}", true, Traits = [Tier.Trait, Tier.Long])]
    [InlineData("{issuer: {secret: company-ca}}", "{issuer: null}", true, Traits = [Tier.Trait, Tier.Long])]
    public void CA_change_keeps_the_server_certificate_or_reports_an_outage(string before, string after, bool isOutage)
    {
        Run($"{{tls: {before}}}");
        var certificate = Day.Kubernetes.MountedBy("orders-tls-0")!.Certificate;

        Run($"{{tls: {after}}}");

        Assert.Equal(isOutage, Plan.Steps.Any(step => step is { Kind: "IssueCertificate", Risk: RiskClass.Outage, Minor: false }));
        Assert.Equal(isOutage, certificate != Day.Kubernetes.MountedBy("orders-tls-0")!.Certificate);
    }

    [Fact]
    public void New_members_use_the_previous_CA_until_the_overlap_is_shortened()
    {
        Run("{tls: {}}");
        var first = Assert.Single(TrustBundle.Read(Day.Kubernetes.MountedBy("orders-client-tls")!.Trust)).KeyId;

        Run("{tls: {rotate: a}}", "{tls: {rotate: b}}", "{size: 3}", "{}");

        var certificates = Day.LastPlan!.Value.Facts.Live.Certificates!;
        Assert.Equal("a", certificates.Authority!.Rotation);
        Assert.Equal([first, first, first], certificates.Members.Values.Select(certificate => certificate.Issuer));

        _cluster.Pass(seconds: 90).Commit(new("{tls: {rotate: a, overlap: 1m}}"));
        Assert.Contains(Plan.Steps, step => step.Risk == RiskClass.Outage);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("{containers: [{name: etcd, volumeMounts: [{name: nosuch, mountPath: /x}]}]}")]
    [InlineData("{serviceAccountName: nosuch}")]
    public void Pod_that_Kubernetes_rejects_is_refused_before_any_restart(string template)
    {
        Run("{}");
        var pod = Day.Kubernetes.Pods.Single().Uid();

        Run($"{{podTemplate: {{spec: {template}}}}}");

        Assert.Equal((PlanVerdict.Refused, ClusterPhase.Refused), (Plan.Verdict, Day.Report!.Phase));
        Assert.Contains("nosuch", Plan.Stop!.Reason, StringComparison.Ordinal);
        Assert.Equal(pod, Day.Kubernetes.Pods.Single().Uid());
    }

    [Fact]
    public void Plan_stops_at_a_missing_volume_source()
    {
        Run("{}");

        _cluster.Commit(new("{podTemplate: {spec: {volumes: [{name: extra, configMap: {name: nosuch}}]}}}"));

        Assert.EndsWith("ConfigMap nosuch", Plan.Stop?.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("orders-snapshots", true)]
    [InlineData(null, false)]
    public void Plan_is_at_risk_if_Kubernetes_would_reject_the_backups(string? rejectedText, bool warns)
    {
        Run("{backup: null}");
        Day.Refused = rejectedText;

        _cluster.Commit(new("{backup: {schedule: '0 3 * * *'}}"));

        Assert.Equal(
            warns,
            Plan.ListTexts(EffectKind.AtRisk).Any(risk => risk.StartsWith("scheduled backups will fail", StringComparison.Ordinal))
        );
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("orders-record", "{backup: null}")]
    [InlineData("orders-1-boot", "{size: 3}")]
    [InlineData("orders-ca", "{tls: {client: {mode: Allowed}}}")]
    public void Plan_stops_at_a_stored_object_that_a_policy_rejects(string name, string change)
    {
        Run("{}");
        Day.Refused = $"\"name\":\"{name}\"";

        _cluster.Commit(new(change));

        Assert.Equal("write-forbidden", Plan.Stop?.Rule);
    }

    [Theory]
    [InlineData("1Gi", false)]
    [InlineData("20Mi", true)]
    public void Memory_limit_with_a_mistyped_unit_is_at_risk(string limit, bool isAtRisk)
    {
        Run("{resources: {limits: {memory: 2Gi}}}");

        _cluster.Commit(new($"{{resources: {{limits: {{memory: {limit}}}}}}}"));

        Assert.Equal(isAtRisk, Plan.ListTexts(EffectKind.AtRisk) is [var risk] && risk.Contains("OOMKilled", StringComparison.Ordinal));
    }

    [Fact]
    public void Member_that_is_down_within_its_grace_period_makes_the_plan_partly_checked()
    {
        Run("{size: 3}");
        Day.Kubernetes.NodeDown(Day.Kubernetes.FindVolume(1)!.Node);
        _cluster.Pass(seconds: 5);

        _cluster.Commit(new("{resources: {requests: {cpu: 200m}}}"));

        Assert.Contains(Plan.NotChecked, check => check.EndsWith("These members are down: orders-1", StringComparison.Ordinal));
    }

    [Fact]
    public void Policy_that_rejects_every_dry_run_stops_the_plan_and_the_restart_at_the_same_approval()
    {
        Run("{}");
        Day.Refused = "-dry-run";

        _cluster.Commit(new("{resources: {requests: {cpu: 200m}}}"));
        _cluster.Pass(seconds: 30);

        Assert.NotNull(Plan.Stop?.Approval);
        Assert.Equal(("write-refused", Plan.Stop.Approval), (Day.Report!.Blocker?.Rule, Day.Report.Blocker?.Approval));
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    public void Plan_promises_a_trial_only_for_the_last_serving_pod(int size, bool hasTrial)
    {
        Run($"{{size: {size}}}");

        _cluster.Commit(new("{resources: {requests: {cpu: 200m}}}"));

        Assert.Empty(Plan.NotChecked);
        Assert.Equal(hasTrial, Plan.Assumptions.Any(line => line.Contains("trial pod", StringComparison.Ordinal)));
    }

    [Fact]
    public void Restore_above_the_quota_is_refused()
    {
        Day.Etcd.DataBytes = 100 << 20;

        Run("{}", "{restore: {file: snapshot-1.db}, options: {quotaBackendBytes: 64Mi}}");

        Assert.Equal(("quota-too-small", "quota-too-small"), (Plan.Stop?.Rule, Day.Report!.Blocker?.Rule));
        Assert.Equal("orders-0", Assert.Single(Day.Report.Members).Name);
    }

    [Fact]
    public void Restore_of_unknown_size_stops_when_its_pod_reports_too_much_data()
    {
        var desired = EtcdTestStates.Desired(1).Changed(spec => spec with { Restore = new("backups", "other.db") });
        var live = EtcdTestStates.Until(desired, EtcdTestStates.Nothing, state => state.Restore is { State: SnapshotState.Verified });

        var decision = EtcdTestStates.Next(desired, live with { Restore = live.Restore! with { Bytes = 3L << 30 } });

        Assert.Equal("quota-too-small", decision.Blocker?.Rule);
    }

    [Fact]
    public void New_member_waits_15_minutes_for_an_autoscaler()
    {
        Day.IsPredictable = false;
        Run("{}");
        Day.Kubernetes.FindInsufficientResource = _ => "cpu";
        _cluster.Commit(new("{size: 3}"));

        _cluster.Pass(seconds: 14 * 60);
        Assert.Equal(ClusterPhase.Progressing, Day.Report!.Phase);
        Assert.Contains("Insufficient cpu", Day.Report.Activity, StringComparison.Ordinal);

        _cluster.Pass(seconds: 2 * 60);
        Assert.Equal("member-without-node", Day.Report.Blocker?.Rule);
    }

    [Fact]
    public void Cluster_is_unavailable_as_soon_as_its_pods_stop_but_not_while_it_is_created()
    {
        _cluster.AfterEachSecond = () => Assert.Null(Day.Report!.Outage);
        Run("{}");
        var healthy = Day.Report!;
        _cluster.AfterEachSecond = null;

        Day.Happen("the node fails", () => Day.Kubernetes.NodeDown(Day.Kubernetes.FindVolume(0)!.Node));
        _cluster.Pass(seconds: 5);

        Assert.Equal(("Unavailable", ClusterPhase.Progressing), (Day.Report!.PhaseText, Day.Report.Phase));
        Assert.True(ReportOrder.BySeverity.Compare(Day.Report, healthy with { Phase = ClusterPhase.Blocked }) < 0);
    }

    [Fact]
    public void Replacement_does_not_get_settings_that_no_member_runs_anymore()
    {
        Day.IsPredictable = false;
        Run("{size: 3, resources: {requests: {cpu: 100m}}}");
        _cluster.Commit(new("{resources: {requests: {cpu: 200m}}}"));
        for (var second = 0; second < 200 && ListWithCpu("200m").Count < 2; second++)
        {
            Day.Advance();
        }

        _cluster.Run(new("{suspend: true}"));
        Day.Window.Set(isOpen: false);
        _cluster.Commit(new("{suspend: false, resources: {requests: {cpu: 300m}}}"));
        Day.Happen("the last outdated member is lost", () => Day.Kubernetes.Wipe(Assert.Single(ListWithCpu("100m"))));
        _cluster.Pass(seconds: 150);

        Assert.True(ListWithCpu("200m").Count == 3, Day.Transcript);

        List<int> ListWithCpu(string cpu) =>
            [
                .. from pod in Day.Kubernetes.Pods
                where $"{pod.Spec.Containers[0].Resources.Requests["cpu"]}" == cpu
                select Day.Names.ParseMemberIndex(pod.GetLabel(ObjectLabels.Member))!.Value,
            ];
    }

    [Fact]
    public void Volume_expansion_has_a_conditional_impact()
    {
        Run("{}", "{storage: {size: 2Gi}}");

        Assert.Equal(ImpactLevel.Conditional, Plan.Steps.Single(step => step.Kind == "GrowClaim").ImpactLevel);
    }

    private void Run(params string[] changes)
    {
        foreach (var change in changes)
        {
            _cluster.Run(new(change));
            Assert.True(Day.Broken is null, Day.Broken);
        }
    }
}
