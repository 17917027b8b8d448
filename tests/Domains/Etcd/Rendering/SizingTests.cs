using System.Globalization;
using GitOpsOperator.Domains.Etcd.Planning.Lifecycle;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Forecasting;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>Tests that the quota, the volume, the memory limit and the scratch space fit together.</summary>
public sealed class SizingTests
{
    private const string FromBucket = "file: default/orders/uid/a.db, s3: {bucket: backups}";

    [Theory]
    [InlineData("256Mi", 64, 64)]
    [InlineData("1Gi", 268, 640)]
    [InlineData("2Gi", 729, 1664)]
    [InlineData("4Gi", 1651, 2048)]
    [InlineData("5Gi", 2048, 2048)]
    public void Only_a_new_cluster_gets_the_lower_automatic_quota(string volume, long ofNew, long ofReleased)
    {
        var desired = Manifests.Desired("", volume);
        var live = Bootstrap(desired);

        Assert.Equal(ofNew << 20, desired.GetEffectiveTarget(live).Quota);
        Assert.Equal(ofReleased << 20, desired.GetEffectiveTarget(live with { Record = live.Record! with { FitsQuota = false } }).Quota);
        Assert.Equal(ofNew != ofReleased, EtcdSizingAdvice.FindOversizedQuotaWarning(desired.Spec) is not null);
    }

    [Fact]
    public void Cluster_that_starts_with_existing_data_keeps_the_larger_quota()
    {
        Assert.False(Bootstrap(Manifests.Desired($"restore: {{{FromBucket}}}", "1Gi")).Record!.FitsQuota);
        Assert.False(
            EtcdTestStates
                .Until(EtcdTestStates.Desired(3).Importing(), EtcdTestStates.Foreign(3), live => live.Record is not null)
                .Record!.FitsQuota
        );
    }

    [Theory]
    [InlineData("orders", 100, 268)]
    [InlineData("orders", 300, 640)]
    [InlineData("other", 100, 640)]
    public void Restore_without_a_record_gets_the_lower_quota_if_its_own_backup_fits(string source, long mebibytes, long quota)
    {
        var folder = $"{Manifests.Desired("").Cluster.Namespace}/{source}";
        var desired = Manifests.Desired($"restore: {{file: {folder}/uid/a.db, s3: {{bucket: backups}}}}", "1Gi");
        var live = EtcdTestStates.Until(desired, EtcdTestStates.Nothing, state => state.Restore is { State: SnapshotState.Verified });
        var measured = live with { Restore = live.Restore! with { Bytes = mebibytes << 20 } };

        var started = EtcdTestStates.Until(desired, measured, state => state.Record!.ClusterId is not null);

        Assert.Equal(quota << 20, desired.GetEffectiveTarget(started).Quota);
    }

    [Fact]
    public void Restore_of_a_retained_upload_keeps_the_lower_quota()
    {
        var restoring = Manifests.Desired($"restore: {{{FromBucket}}}", "1Gi");
        var live = Bootstrap(Manifests.Desired("", "1Gi"));
        live = live with { Record = live.Record! with { Catalog = [new(File: null, restoring.Spec.Restore!.File)] } };
        var context = new EtcdPlanningContext(restoring, live, EtcdTestStates.Hashes, QuorumGateChecks.CheckStep);
        var seed = new EtcdIntent.Bootstrap(1) { From = restoring.Spec.Restore };

        Assert.True(BootstrapRules.CreateInitialRecord(context, restoring.Source, "successor", seed, formerVolumes: null).FitsQuota);
    }

    [Fact]
    public void Restore_that_a_later_commit_requests_gets_the_larger_quota()
    {
        var restoring = Manifests.Desired($"restore: {{{FromBucket}}}", "1Gi");
        var empty = Bootstrap(Manifests.Desired("", "1Gi"));
        var context = new EtcdPlanningContext(restoring, empty, EtcdTestStates.Hashes, QuorumGateChecks.CheckStep);
        var seed = new EtcdIntent.Bootstrap(1) { From = restoring.Spec.Restore };

        var corrected = EtcdTestStates.Until(restoring, empty, live => live.Record!.Accepted!.Spec.Restore is not null);
        var successor = BootstrapRules.CreateInitialRecord(context, restoring.Source, "successor", seed, formerVolumes: null);

        Assert.Equal((true, false, false), (empty.Record!.FitsQuota, corrected.Record!.FitsQuota, successor.FitsQuota));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Rebuilt_record_keeps_the_quota_of_the_members(bool isReleased)
    {
        var desired = EtcdTestStates.Desired(3);
        var running = isReleased ? ReleasedObjectsTests.RunReleased(desired) : EtcdTestStates.AtRestAsRendered(desired);
        var lost = LossTests.WithDeletedObjects(LossTests.Tokens(running));

        var rebuilt = EtcdTestStates.Until(desired, lost, live => live.Record is not null, EtcdHashes.Rendered);

        Assert.Equal(!isReleased, rebuilt.Record!.FitsQuota);
    }

    [Theory]
    [InlineData("1Gi", "512Mi", null, "resources.limits.memory", "limit to 792Mi, or set options.quotaBackendBytes to 128Mi")]
    [InlineData("1Gi", "792Mi", null, null, null)]
    [InlineData("1Gi", "512Mi", "128Mi", null, null)]
    [InlineData("1Gi", "2Gi", "640Mi", "storage.size", "size to 1849Mi, or set options.quotaBackendBytes to 268Mi")]
    [InlineData("1849Mi", "2Gi", "640Mi", null, null)]
    [InlineData("512Mi", "1Gi", null, "storage.size", "size to 569Mi")]
    [InlineData("569Mi", "1Gi", null, null, null)]
    public void Values_that_do_not_fit_cause_a_warning_with_values_that_fit(
        string volume,
        string memory,
        string? quota,
        string? field,
        string? fix
    )
    {
        var fields = $"resources: {{limits: {{memory: {memory}}}}}" + (quota is null ? "" : $", options: {{quotaBackendBytes: {quota}}}");

        var warning = Manifests.Findings(fields, volume).SingleOrDefault(finding => finding.Rule is "memory-limit" or "storage-size");

        Assert.Equal(field is null, warning is null);
        if (warning is not null)
        {
            Assert.Contains($"spec.{field}:", warning.ToString(), StringComparison.Ordinal);
            Assert.EndsWith(fix, warning.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Manifest_from_init_has_no_warnings() =>
        Assert.Empty(SpecManifests.Read(File.ReadAllText(Path.Combine(Checkout.Example, "clusters", "orders.yaml"))).Findings);

    /// <summary>
    /// The limits are measurements, so this test does not depend on the operator's formulas. A new ext4 volume of 1Gi has 973 MiB free, and
    /// six WAL files take 366 MiB. With large values and a memory limit of 512Mi, etcd was OOMKilled at a database size of 304 MiB.
    /// </summary>
    [Fact]
    public void Member_from_init_reaches_its_quota_before_its_disk_or_memory_is_full()
    {
        const string Flag = "--quota-backend-bytes=";
        var spec = SpecManifests.ParseSpec(File.ReadAllText(Path.Combine(Checkout.Example, "clusters", "orders.yaml")));
        var desired = EtcdTestStates.Desired(3).Changed(_ => spec);

        var set = EtcdRendering.RenderStatefulSet(desired.GetEffectiveTarget(Bootstrap(desired)), 0, isVoter: true).Spec;

        var etcd = set.Template.Spec.Containers[0];
        var argument = Assert.Single(etcd.Args, argument => argument.StartsWith(Flag, StringComparison.Ordinal));
        var quota = long.Parse(argument[Flag.Length..], CultureInfo.InvariantCulture) >> 20;
        Assert.Equal("1Gi", set.VolumeClaimTemplates[0].Spec.Resources.Requests["storage"].ToString());

        // Defragmentation and a snapshot from the leader write a second copy of the database.
        Assert.InRange(2 * quota, 1, 973 - 366);
        Assert.InRange(2 * quota, 1, etcd.Resources.Limits["memory"].ToInt64() >> 20);
    }

    [Theory]
    [InlineData("", 1600L, "2256Mi", "2256Mi")]
    [InlineData("", null, null, null)]
    [InlineData("resources: {requests: {ephemeral-storage: 9Gi}}", 1600L, "9Gi", null)]
    [InlineData("resources: {limits: {ephemeral-storage: 1Gi}}", 1600L, "2256Mi", "2256Mi")]
    [InlineData("resources: {requests: {ephemeral-storage: 9Gi}, limits: {ephemeral-storage: 10Gi}}", 1600L, "9Gi", "10Gi")]
    public void Snapshot_pod_requests_scratch_space_for_the_database(string fields, long? mebibytes, string? request, string? limit)
    {
        var desired = Manifests.Desired(fields);
        var (spec, context) = (desired.Spec, new ToolPodContext([], mebibytes << 20));

        var pod = EtcdRendering.RenderSnapshotPod(desired.ToTarget(), "why", "a.db", 0, spec.Version, spec.Image, context: context);

        var resources = Assert.Single(pod.Spec.Containers).Resources;
        Assert.Equal((request, limit), (Scratch(resources.Requests), Scratch(resources.Limits)));
    }

    [Theory]
    [InlineData(FromBucket, "", "2304Mi", "2304Mi", true)]
    [InlineData("endpoint: 'http://shop.default.svc:2379'", "", "2304Mi", "2304Mi", true)]
    [InlineData("file: a.db", "", null, null, false)]
    [InlineData(FromBucket, "resources: {requests: {ephemeral-storage: 100Mi}}", "100Mi", null, false)]
    [InlineData(FromBucket, "resources: {limits: {ephemeral-storage: 1Gi}}", "2304Mi", "2304Mi", true)]
    public void Restore_pod_requests_scratch_space_if_it_downloads_the_snapshot(
        string source,
        string fields,
        string? request,
        string? limit,
        bool isAdded
    )
    {
        var pod = EtcdRendering.RenderRestorePod(Manifests.Desired(fields).ToTarget(), 0, "uid", Restore(source), "own", new([], 2L << 30));

        var resources = pod.Spec.Containers[0].Resources;
        Assert.Equal((request, limit), (Scratch(resources.Requests), Scratch(resources.Limits)));
        Assert.Equal(isAdded, pod.Metadata.Annotations.ContainsKey(SnapshotLive.ScratchAnnotation));
    }

    internal static EtcdRestore Restore(string source) => Manifests.Desired($"restore: {{{source}}}").Spec.Restore!;

    private static EtcdLive Bootstrap(EtcdDesired desired) =>
        EtcdTestStates.Until(desired, EtcdTestStates.Nothing, live => live.Record is not null);

    internal static string? Scratch(IDictionary<string, ResourceQuantity>? quantities) =>
        quantities is not null && quantities.TryGetValue("ephemeral-storage", out var quantity) ? quantity.ToString() : null;
}
