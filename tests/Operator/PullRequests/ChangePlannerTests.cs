using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Tests.PullRequests;

/// <summary>Plans a Prometheus and its Alertmanager from given drafts.</summary>
public sealed class ChangePlannerTests
{
    private const string Destination = "{name: alertmanager-main, port: web}";
    private const string LostDelivery = "prometheus/a/main cannot deliver its alerts to alertmanager/a/main";

    private readonly List<ManifestRevision> _revisions = [];
    private ProposedObjects _objects = ProposedObjects.None;

    [Fact]
    public async Task Harmless_change_is_drafted_once_for_each_cluster()
    {
        var reviews = await PlanAsync(Read(), (manifest, _) => Draft(manifest));

        Assert.Equal([ReviewVerdict.Safe, ReviewVerdict.Safe], reviews.Select(review => review.Verdict));
        Assert.Equal(2, _revisions.Count);
    }

    [Fact]
    public async Task Outage_of_the_only_Alertmanager_names_the_Prometheus()
    {
        var reviews = await PlanAsync(Read(), (manifest, _) => Draft(manifest, IsAlertmanager(manifest) ? RiskClass.Outage : default));

        Assert.Equal([$"{LostDelivery} during this outage"], reviews.SelectMany(review => review.Plan!.ListTexts(EffectKind.Outage)));
    }

    [Theory]
    [InlineData("{name: alertmanger-main, port: web}", "", true)]
    [InlineData(Destination, "routePrefix: /alerts", true)]
    [InlineData("{name: alertmanager-main, port: web, pathPrefix: /alerts}", "routePrefix: /alerts", false)]
    public async Task Change_that_breaks_the_delivery_of_alerts_is_an_outage(string destination, string alertmanager, bool isBroken)
    {
        var reviews = await PlanAsync(Read(destination, alertmanager), (manifest, _) => Draft(manifest));

        Assert.All(reviews, review => Assert.Equal(isBroken ? [LostDelivery] : [], review.Plan!.ListTexts(EffectKind.Outage)));
    }

    [Fact]
    public async Task Missing_approval_gets_a_second_plan_with_that_approval()
    {
        var blocker = new Blocker(ReconcileBlockers.NeedsApproval, "it loses data", "Approve it") { Approval = "digest" };

        var reviews = await PlanAsync(Read(), (manifest, _) =>
            manifest.Approvals.Contains("digest") ? Draft(manifest, RiskClass.Data) : Draft(manifest, stop: blocker)
        );

        Assert.Equal(ReviewVerdict.NeedsApproval, reviews[0].Verdict);
        Assert.Equal(EffectKind.DataLoss, Assert.Single(reviews[0].PlanAfterApproval!.Effects).Kind);
    }

    [Fact]
    public async Task Cluster_that_lacks_quota_is_drafted_again_with_the_room_that_another_frees()
    {
        var shortage = new Blocker(ReconcileBlockers.WriteForbidden, "exceeded quota", "Raise it");
        PlanFindings freesPod = new() { QuotaDemands = [new("team", "pods", Needed: -1, Available: 0)] };

        var reviews = await PlanAsync(Read(), (manifest, revision) =>
            IsAlertmanager(manifest)
                ? Draft(manifest) with
                {
                    Findings = [freesPod],
                }
                : Draft(manifest, stop: revision.ProposedObjects.Freed.IsEmpty ? shortage : null)
        );

        Assert.All(reviews, review => Assert.Equal(ReviewVerdict.Safe, review.Verdict));
    }

    [Fact]
    public async Task Removed_Namespace_deletes_data()
    {
        _objects = ProposedObjects.None with { Removed = [new("Namespace", null, "a", Digest: "")] };

        var reviews = await PlanAsync(Read(), (manifest, _) => Draft(manifest));

        Assert.All(reviews, review => Assert.Single(review.Plan!.ListTexts(EffectKind.DataLoss)));
    }

    [Fact]
    public async Task Error_affects_only_its_cluster()
    {
        var reviews = await PlanAsync(Read(), (manifest, _) => IsAlertmanager(manifest) ? throw new IOException("stale") : Draft(manifest));

        Assert.Equal([ReviewVerdict.Safe, ReviewVerdict.Unknown], reviews.Select(review => review.Verdict).Order());
    }

    private static bool IsAlertmanager(ClusterManifest manifest) => manifest.Key.Domain == "alertmanager";

    private static PlanDraft Draft(ClusterManifest manifest, RiskClass risk = RiskClass.None, Blocker? stop = null)
    {
        var step = new PlannedStep('~', "Step", "replica", "change it", [], "", risk, "undo it", Minor: false);
        var verdict = stop is null ? PlanVerdict.Changes : PlanVerdict.Waits;
        return new(new(manifest.Key, "", "", [], [step], default, [], verdict, stop) { Noun = "replica" }, Findings: []);
    }

    private static ImmutableArray<ClusterManifest> Read(string destination = Destination, string alertmanager = "")
    {
        var text = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: a}
            spec: {alerting: {alertmanagers: [{{destination}}]} }
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: a}
            spec: { {{alertmanager}} }
            """;
        var reader = new ManifestReader([.. MonitoringKind.All, AlertmanagerKind.Instance]);
        return reader.Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(text))]).Manifests;
    }

    private Task<List<ClusterReview>> PlanAsync(
        ImmutableArray<ClusterManifest> manifests,
        Func<ClusterManifest, ManifestRevision, PlanDraft> draft
    )
    {
        var inputs = new PlanInputs
        {
            Baselines = new([]),
            Statuses = new(RecordedClusterStatuses.None),
            Objects = new(_objects),
            Windows = new(new MaintenanceWindows([], TimeProvider.System)),
            Links = ClusterLink.ListEssential(Read(), manifests),
            Halts = new([]),
        };
        var planner = new ChangePlanner(
            (manifest, revision, _) =>
            {
                _revisions.Add(revision);
                return Task.FromResult(draft(manifest, revision));
            },
            (_, error) => error.Message
        );
        var source = new ManifestRevision("repository", "c0ffee") { IsProposal = true };
        return planner.PlanAsync(
            [.. manifests.Select(manifest => new PlanRequest(manifest, source, inputs))],
            new(new(null, "the test has no registry"), TimeProvider.System),
            TestContext.Current.CancellationToken
        );
    }
}
