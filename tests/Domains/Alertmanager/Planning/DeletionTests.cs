using GitOpsOperator.Domains.Alertmanager.Reporting;
using GitOpsOperator.Monitoring.Upstream;
using GitOpsOperator.Reconcile.Decisions.Steps;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

public sealed class DeletionTests
{
    private const string Storage = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";

    private static readonly ServerObject Set = new("StatefulSet", "alertmanager-main", "set");
    private static readonly ServerObject Claim = new("PersistentVolumeClaim", "data", "claim");
    private static readonly ServerObject Secret = new("Secret", "alertmanager-main-confirmed", "secret");

    [Fact]
    public async Task Tombstone_keeps_the_volumes_and_reports_no_outage()
    {
        var (desired, live) = (Deleting(), await RunningAsync(Set, Claim, Secret));

        var plan = AlertmanagerForecast.ForecastPlan(desired, live);
        var report = AlertmanagerReport.Create(desired, Follow(desired, live, []), new Decision<ServerStep>.Converged(), note: null);

        Assert.Equal(["delete the Alertmanager but keep its volumes"], plan.Change);
        Assert.Equal(
            ["delete StatefulSet/alertmanager-main", "record that the cluster is deleted"],
            plan.Steps.Select(step => step.Sentence)
        );
        Assert.Equal((RiskClass.Outage, 1), (plan.Steps[0].Risk, plan.Summary.Remove));
        Assert.Equal("deleted, volumes retained", report.Summary);
        Assert.Equal((true, true), (plan.DeletesCluster, report.IsDeleted));
        Assert.Null(report.Outage);
    }

    [Fact]
    public async Task Volumes_are_deleted_after_the_pods_have_stopped()
    {
        var (desired, live) = (Deleting("deleteVolumes: true"), await RunningAsync(Set with { IsTerminating = true }, Claim, Secret));

        var plan = AlertmanagerForecast.ForecastPlan(desired, live);

        Assert.IsType<Decision<ServerStep>.Progress>(AlertmanagerPlanner.Decide(desired, live).Decision);
        Assert.Equal(
            ["delete PersistentVolumeClaim/data", "delete Secret/alertmanager-main-confirmed"],
            plan.Steps.Select(step => step.Sentence)
        );
        Assert.Equal(RiskClass.Data, plan.Steps[0].Risk);
    }

    [Fact]
    public async Task Volume_that_a_user_has_created_is_kept_with_its_configuration()
    {
        var live = await RunningAsync(Set, Claim with { IsForeign = true }, Secret);

        var plan = AlertmanagerForecast.ForecastPlan(Deleting("deleteVolumes: true"), live);

        Assert.Equal(["delete the Alertmanager but keep its volumes"], plan.Change);
        Assert.DoesNotContain(plan.Steps, step => step.Sentence.Contains("Secret"));
    }

    [Fact]
    public async Task Removing_the_tombstone_starts_the_server_even_in_report_mode()
    {
        var deleted = Follow(Deleting(), await RunningAsync(Set, Claim, Secret), []);

        var restored = Follow(Desired(Storage) with { RepositoryMode = DriftMode.Report }, deleted with { DeletableObjects = [] }, []);

        Assert.Single(restored.Replicas);
    }

    [Fact]
    public async Task Unsafe_or_unwanted_deletion_is_stopped()
    {
        var live = await RunningAsync(Set, Claim, Secret);
        static string? FindRule(AlertmanagerDesired desired, AlertmanagerLive live) =>
            AlertmanagerPlanner.Decide(desired, live).Decision.Blocker?.Rule;

        Assert.Equal("tombstone-of-another-uid", FindRule(Deleting(), live with { Uid = "other" }));
        Assert.Equal("document-unread", FindRule(Deleting() with { IsStored = true }, live));
        Assert.Equal("deletion-unsafe", FindRule(Deleting(), await RunningAsync(Set, Claim with { IsOwnedBySet = true }, Secret)));
        Assert.Equal("alertmanager-paused", FindRule(Deleting("paused: true"), live));
        Assert.Equal("deletion-unsafe", FindRule(Deleting(), await RunningAsync(Set with { OwnsClaims = true }, Claim, Secret)));
        Assert.Equal(
            "deletion-unsafe",
            FindRule(Deleting("deleteVolumes: true"), live with { OtherOperator = OtherOperatorState.Released })
        );
    }

    [Fact]
    public async Task Deletion_settings_and_a_tombstone_change_nothing_on_their_own()
    {
        var live = await RunningAsync(Set, Claim, Secret);
        AlertmanagerDesired[] manifests =
        [
            Desired($"{Storage}\ndeletionPolicy: Delete\ndeleteVolumes: true"),
            WithTombstone(Desired(Storage)),
        ];

        Assert.All(manifests, desired => Assert.Equal(PlanVerdict.NothingToDo, AlertmanagerForecast.ForecastPlan(desired, live).Verdict));
    }

    [Theory]
    [InlineData("{}", """{"deletionPolicy": "Delete", "deleteVolumes": true}""", false)]
    [InlineData("{deletionPolicy: Delete, deleteVolumes: true}", "{}", true)]
    public void Only_Git_permits_the_deletion_of_a_followed_server(string spec, string objectSpec, bool isDeleted)
    {
        var state = Read(
            "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\n"
                + $"metadata: {{name: main, annotations: {{gitops-operator.dev/spec-from: Cluster}}}}\nspec: {spec}"
        );

        var manifest = ObjectSpec.ReadIgnoringPaused(AlertmanagerKind.Instance, Assert.Single(state.Manifests), objectSpec).Manifest!;

        var desired = WithTombstone((AlertmanagerDesired)Desired("").WithManifest(manifest));
        Assert.Equal((isDeleted, isDeleted), (desired.Tombstone is not null, manifest.DeletesVolumes));
    }

    private static AlertmanagerDesired Deleting(string fields = "") =>
        WithTombstone(Desired($"{Storage}\ndeletionPolicy: Delete\n{fields}"));

    private static AlertmanagerDesired WithTombstone(AlertmanagerDesired desired) =>
        desired with
        {
            Manifest = desired.Manifest with { Annotations = desired.Manifest.Annotations.Add(ClusterManifest.TombstoneAnnotation, "uid") },
        };

    private static async Task<AlertmanagerLive> RunningAsync(params ServerObject[] objects) =>
        await ReachedAsync(Desired(Storage)) with
        {
            Uid = "uid",
            DeletableObjects = [.. objects],
            HasUnrecordedDeletion = true,
        };
}
