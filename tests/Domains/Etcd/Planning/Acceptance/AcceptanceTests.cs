using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Acceptance;

/// <summary>Tests which changes in a new manifest are accepted immediately and which are deferred until they can be validated.</summary>
public sealed class AcceptanceTests
{
    private static readonly EtcdDesired Three = EtcdTestStates.Desired(3);

    private static readonly EtcdLive OneWithoutNode = EtcdTestStates.Running(3).With(1, OnNoNode);

    [Fact]
    public void Version_change_is_deferred_while_a_member_is_down_but_other_changes_apply()
    {
        var desired = Commit(spec => spec with { Version = new(3, 5, 30), ImageRepository = "registry.example/etcd" });

        var accepted = Accepted(desired, OneWithoutNode);

        Assert.Equal(desired.Spec with { Version = Three.Spec.Version }, accepted);
        var restarted = EtcdTestStates.Until(desired, OneWithoutNode, live => live.Record!.Intent is EtcdIntent.Update);
        Assert.Equal(1, restarted.Record!.Intent!.Index);
        Assert.Equal(desired.Source, EtcdTestStates.AtRest(desired, OneWithoutNode).Record!.Accepted);
    }

    [Fact]
    public void Change_outside_the_spec_lists_the_write_of_the_record()
    {
        var relabeled = Three with { Source = Three.Source with { BlobId = "relabeled" } };
        var (planner, live) = (EtcdPlanner.Create(relabeled, EtcdTestStates.Hashes), EtcdTestStates.Running(3));

        var step = Assert.IsType<Decision<EtcdStep>.Act>(planner.Next(live).Decision).Step;

        Assert.Equal("ConfigMap/orders-record", Assert.IsType<ObjectWrite.Store>(Assert.Single(planner.ListWrites(live, step))).Target);
    }

    [Fact]
    public void Image_digest_is_deferred_with_the_version_change()
    {
        var desired = Commit(spec =>
            spec with
            {
                Version = new(3, 5, 30),
                ImageRepository = "registry.example/etcd",
                ImageDetails = new(null, "sha256:0", null),
                Size = 5,
            }
        );

        Assert.Equal(Three.Spec with { Size = 5 }, Accepted(desired, OneWithoutNode));
    }

    /// <summary>Stopped members would fail to restart if they received a flag that their etcd release does not support.</summary>
    [Fact]
    public void Flags_that_require_the_new_version_are_deferred_with_it()
    {
        var former = Flagged(EtcdTestStates.Desired(3, version: "3.5.33"), "experimental-corrupt-check-time");
        var lost = EtcdModel.WithoutMembership(EtcdTestStates.AtRest(former, EtcdTestStates.Nothing).With(1, OnNoNode).With(2, OnNoNode));
        var desired = Flagged(EtcdTestStates.Desired(5, version: "3.6.14"), "corrupt-check-time");

        Assert.Equal(former.Spec with { Size = 5 }, Accepted(desired, lost));

        static EtcdDesired Flagged(EtcdDesired desired, string flag)
        {
            var options = new EtcdOptions { ExtraFlags = EtcdOptions.None.ExtraFlags.Add(flag, "5m") };
            return desired with { Source = desired.Source with { Spec = desired.Spec with { Options = options } } };
        }
    }

    /// <summary>The operator cannot take the upgrade snapshot without quorum, so members restart with their previous version.</summary>
    [Theory]
    [InlineData(null, "sha256:")]
    [InlineData("prod-", null)]
    public void Pod_fix_without_quorum_keeps_the_previous_image_tag_and_digest(string? tag, string? digest)
    {
        var former = EtcdTestStates.Desired(3).Spec with { ImageDetails = Image(1) };
        var newer = former with { Version = new(3, 5, 30), ImageDetails = Image(2) };
        var upgrade = Commit(_ => newer);
        var accepted = EtcdTestStates.Until(upgrade, EtcdTestStates.AtRest(Commit(_ => former), EtcdTestStates.Nothing), live =>
            live.Record is { SnapshotDue: true, Waiting: not null }
        );
        var lost = EtcdModel.WithoutMembership(accepted.With(1, OnNoNode).With(2, OnNoNode));
        var pods = newer.Pods with { Spec = """{"nodeSelector":{"pool":"new"}}""" };

        var step = Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(Commit(_ => newer with { Pods = pods }), lost)).Step;

        var record = Assert.IsType<EtcdStep.WriteRecord>(step).Record;
        Assert.Equal(former with { Pods = pods }, record.Accepted!.Spec);
        Assert.False(record.SnapshotDue);

        EtcdImage Image(int number) => new(tag is null ? null : $"{tag}{number}", digest is null ? null : $"{digest}{number}", null);
    }

    /// <summary>A member with a full volume cannot start until the volume is expanded.</summary>
    [Theory]
    [InlineData("2Gi", null, true)]
    [InlineData("512Mi", null, false)]
    [InlineData("1Gi", "fast", false)]
    public void Volume_growth_is_the_only_storage_change_accepted_without_quorum(string size, string? storageClass, bool isAccepted)
    {
        var lost = EtcdModel.WithoutMembership(EtcdTestStates.Running(3).With(1, OnNoNode).With(2, OnNoNode));
        var storage = new MemberStorage.Persistent(
            GitOpsOperator.Specs.Values.Quantity.TryParse(size, out var read) ? read : default,
            storageClass
        );
        var desired = Commit(spec => spec with { Storage = storage, Size = 5 });

        Assert.Equal(isAccepted ? storage : Three.Spec.Storage, Accepted(desired, lost).Storage);
    }

    [Fact]
    public void Deferred_version_is_named_in_the_blocker()
    {
        var desired = Commit(spec => spec with { Version = new(3, 5, 30) });
        var nodeIsLost = EtcdTestStates
            .Running(3)
            .With(1, member => member.HeldUp(pod => pod with { Node = "node-2", NodeNotReadyReason = "its node node-2 is not ready" }));

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(desired, nodeIsLost)).Cause;

        Assert.Contains("spec.version 3.5.30 is deferred", blocked.Reason, StringComparison.Ordinal);
    }

    /// <summary>The etcd process may still be running on that node.</summary>
    [Fact]
    public void Member_on_an_unresponsive_node_is_not_restarted()
    {
        var desired = Commit(spec => spec with { ImageRepository = "registry.example/etcd" });
        var nodesAreLost = EtcdModel.WithoutMembership(EtcdTestStates.Running(3).With(1, OnLostNode).With(2, OnLostNode));

        var rest = EtcdTestStates.AtRest(desired, nodesAreLost);

        Assert.Equal(desired.Source, rest.Record!.Accepted);
        Assert.Null(rest.Record.Intent);
    }

    [Fact]
    public void Hibernated_members_resume_with_the_previous_spec_before_a_change_is_accepted()
    {
        var asleep = EtcdTestStates.AtRest(Commit(spec => spec with { Hibernate = true }), EtcdTestStates.Running(3));
        var desired = Commit(spec => spec with { ImageRepository = "registry.example/etcd" });

        var awake = EtcdTestStates.Until(desired, asleep, live => live.Record!.Accepted == desired.Source);

        Assert.Equal(3, awake.Voters.Count(MemberHealth.IsHealthyVoter));
        Assert.All(awake.Members, member => Assert.Equal(Three.Spec.Image, member.Pod!.Image));
    }

    [Theory]
    [InlineData("3.6.17", "3.7.4", "feature-gates", "PriorityRequest=true")]
    [InlineData("3.6.12", "3.6.17", "v2-deprecation", "write-only-skip-check")]
    public void Flag_values_that_require_the_new_version_are_deferred_with_it(string runs, string version, string flag, string value)
    {
        var options = new EtcdOptions { ExtraFlags = EtcdOptions.None.ExtraFlags.Add(flag, value) };
        var desired = EtcdTestStates.Desired(5, version: version).Changed(spec => spec with { Options = options });

        var accepted = Accepted(desired, EtcdTestStates.Running(3, version: runs).With(1, OnNoNode));

        Assert.Equal(EtcdTestStates.Desired(5, version: runs).Spec, accepted);
    }

    /// <summary>
    /// The restarts that apply the intermediate <c>Allowed</c> mode are still pending, for example until a maintenance window opens.
    /// </summary>
    [Fact]
    public void Client_TLS_change_is_validated_against_the_running_members()
    {
        var allowed = Commit(spec => spec with { Tls = new() { Clients = TlsMode.Allowed } });
        var required = Commit(spec => spec with { Tls = new() { Clients = TlsMode.Required } });
        var waiting = EtcdTestStates.Accepting(allowed, EtcdTestStates.AtRestAsRendered(Three), EtcdHashes.Rendered);

        Assert.Equal("clients-cut-off", Refusal(required, waiting));
        Assert.Null(Refusal(required, EtcdTestStates.Until(allowed, waiting, _ => false, EtcdHashes.Rendered)));

        // Simulate a record in which an older operator version accepted both TLS changes.
        Assert.Null(Refusal(Three, waiting with { Record = waiting.Record! with { Accepted = required.Source } }));

        static string? Refusal(EtcdDesired desired, EtcdLive live) =>
            VersionChangeRules.DecideManifestRefusal(EtcdPlanner.CreateContext(desired, live))?.Cause.Rule;
    }

    [Fact]
    public void Unschedulable_pod_remediation_suggests_checking_the_manifest_first()
    {
        var remediation = EtcdTestStates.Next(Three, OneWithoutNode).Blocker!.Remediation;

        Assert.StartsWith("If the manifest", remediation, StringComparison.Ordinal);
        Assert.Contains("Replacing the member would not help", remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void Plan_lists_the_changed_pod_settings()
    {
        var desired = Commit(spec => spec with { Pods = spec.Pods with { Spec = """{"nodeSelector":{"disk":"nvme"}}""" } });

        Assert.Equal(
            ["""nodeSelector unset -> {"disk":"nvme"}"""],
            EtcdForecast.ComputePlan(desired, EtcdTestStates.Running(3), EtcdTestStates.Hashes).Change
        );
    }

    private static EtcdSpec Accepted(EtcdDesired desired, EtcdLive live) =>
        Assert
            .IsType<EtcdStep.WriteRecord>(Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(desired, live)).Step)
            .Record.Accepted!.Spec;

    private static MemberLive OnNoNode(MemberLive member) =>
        member.HeldUp(pod => pod with { Phase = PodPhase.Pending, NodeNotReadyReason = "no node takes its pod" });

    private static MemberLive OnLostNode(MemberLive member) =>
        member.HeldUp(pod => pod with { Node = "node-2", NodeNotReadyReason = "its node node-2 is not ready" });

    private static EtcdDesired Commit(Func<EtcdSpec, EtcdSpec> change)
    {
        var spec = change(Three.Spec);
        return Three with { Source = Three.Source with { Commit = "newer", BlobId = $"{spec.GetHashCode()}", Spec = spec } };
    }
}
