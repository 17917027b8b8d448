using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

/// <summary>
/// A recreated StatefulSet must use the spec that its member last ran, even if Git specifies a newer spec for the next restart.
/// </summary>
public sealed class WaitingMembersTests
{
    private static readonly EtcdLive Running = EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3));

    public static TheoryData<string> Changes => ["version", "options", "image", "resources", "storage", "podAnnotations"];

    /// <summary>StatefulSets can be deleted by a user, by hibernation or by a tombstone that is later removed.</summary>
    [Theory]
    [MemberData(nameof(Changes))]
    public void Recreated_member_keeps_its_previous_version(string change)
    {
        var desired = Changed(change);
        var accepted = EtcdTestStates.Until(desired, Running, live => live.Record!.Accepted == desired.Source, EtcdHashes.Rendered);
        var stopped = accepted.Members.Aggregate(accepted, (live, member) => live.With(member.Index, Stopped));

        var back = EtcdTestStates.Until(
            desired,
            stopped,
            live => live.Members.All(member => member.StatefulSet is not null),
            EtcdHashes.Rendered
        );

        Assert.All(back.Members, member =>
            Assert.Equal(Running.Members[member.Index].StatefulSet!.DesiredHash, member.StatefulSet!.DesiredHash)
        );
        var end = EtcdTestStates.Until(desired, back, _ => false, EtcdHashes.Rendered);
        Assert.All(end.Members, member =>
            Assert.Equal(EtcdRendering.HashMemberSettings(desired.ToTarget(), member.Index), member.Pod!.DesiredHash)
        );
        Assert.Null(end.Record!.Waiting);
    }

    /// <summary>The previous version may be unable to start on the data of an upgraded member.</summary>
    [Fact]
    public void Member_recreated_after_its_upgrade_uses_the_new_version()
    {
        var desired = Changed("version");
        var half = EtcdTestStates.Until(
            desired,
            Running,
            live => live.Record!.Intent is null && live.Members.Any(member => MemberHealth.GetVersion(member) == desired.Spec.Version),
            EtcdHashes.Rendered
        );
        var updated = half.Members.First(member => MemberHealth.GetVersion(member) == desired.Spec.Version).Index;

        var back = EtcdTestStates.Until(
            desired,
            half.Members.Aggregate(half, (live, member) => live.With(member.Index, Stopped)),
            live => live.Members.All(member => member.StatefulSet is not null),
            EtcdHashes.Rendered
        );

        Assert.All(back.Members, member =>
            Assert.Equal(member.Index == updated ? desired.Spec.Image : EtcdTestStates.Desired(3).Spec.Image, member.StatefulSet!.Image)
        );
    }

    /// <summary>If the new version cannot start, a replacement that uses it would not repair the cluster.</summary>
    [Fact]
    public void Replacement_member_runs_the_current_version_until_the_new_one_is_verified()
    {
        var desired = Changed("version");
        var accepted = EtcdTestStates.Until(desired, Running, live => live.Record!.Accepted == desired.Source, EtcdHashes.Rendered);

        var replaced = EtcdTestStates.Until(
            desired,
            accepted.With(2, member => member.Wiped()),
            live => live.Members.Any(member => member is { Index: 3, StatefulSet: not null }),
            EtcdHashes.Rendered
        );

        Assert.Equal(EtcdTestStates.Desired(3).Spec.Image, replaced.Members.Single(member => member.Index == 3).StatefulSet!.Image);
    }

    /// <summary>
    /// An admission policy now rejects the member's previous spec. A new etcd version must still be verified before it is used.
    /// </summary>
    [Theory]
    [InlineData("podAnnotations")]
    [InlineData("version")]
    public void StatefulSet_rejected_by_Kubernetes_is_recreated_from_the_corrected_manifest(string change)
    {
        var desired = Changed(change);
        var accepted = EtcdTestStates.Until(desired, Running, live => live.Record!.Accepted == desired.Source, EtcdHashes.Rendered);
        var refused = accepted.With(1, member => Stopped(member) with { IsSetRefused = true });

        var back = EtcdTestStates.Until(
            desired,
            refused,
            live => live.Members.All(member => member.StatefulSet is not null),
            EtcdHashes.Rendered
        );

        var ran = EtcdTestStates.Desired(3).Spec;
        var corrected = desired with { Source = desired.Source with { Spec = desired.Spec with { Version = ran.Version } } };
        Assert.Equal(EtcdRendering.HashMemberSettings(corrected.ToTarget(), 1), back.Members[1].StatefulSet!.DesiredHash);
    }

    /// <summary>Members cannot start with a spec that Kubernetes rejects, so the corrected manifest must not wait for quorum.</summary>
    [Fact]
    public void Newer_manifest_is_accepted_without_quorum_if_Kubernetes_rejects_the_old_one()
    {
        var stopped = EtcdModel.WithoutMembership(Running.Members.Aggregate(Running, (live, member) => live.With(member.Index, Stopped)));
        var desired = Changed("podAnnotations");

        Assert.IsType<EtcdStep.RestoreMember>(Next(desired, stopped));
        var accepted = Next(desired, stopped.With(0, member => member with { IsSetRefused = true }));

        Assert.Equal(desired.Source, Assert.IsType<EtcdStep.WriteRecord>(accepted).Record.Accepted);
    }

    /// <summary>
    /// The new member runs the previous release. Replacing it would not help, because the replacement would run the same release.
    /// </summary>
    [Fact]
    public void Unschedulable_new_member_is_not_replaced_until_the_manifest_changes()
    {
        var desired = Growing("""{"nodeSelector":{"pool":"full"}}""");
        var started = EtcdTestStates.Until(
            desired,
            EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(1)),
            live => live.Members.Any(member => member is { Index: 1, Pod: not null }),
            EtcdHashes.Rendered
        );
        var pending = started.With(1, member =>
            member.HeldUp(pod => pod with { Phase = PodPhase.Pending, NodeNotReadyReason = "no node takes its pod" })
        );

        var waits = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdPlanner.Decide(desired, pending, EtcdHashes.Rendered).Decision);
        Assert.Equal(EtcdBlockers.MemberWithoutNode, waits.Cause.Kind);

        var corrected = Growing("""{"nodeSelector":{"pool":"free"}}""");
        var leaves = EtcdTestStates.Until(
            corrected,
            pending,
            live => live.Record!.Intent is EtcdIntent.Remove { Index: 1 },
            EtcdHashes.Rendered
        );
        Assert.Equal(
            corrected.Spec with
            {
                Version = EtcdTestStates.Desired(1).Spec.Version,
            },
            EtcdPlanner.CreateContext(corrected, leaves).GetTarget(new(2)).OnCreation.Spec
        );
    }

    private static EtcdStep Next(EtcdDesired desired, EtcdLive live) =>
        Assert.IsType<Decision<EtcdStep>.Act>(EtcdPlanner.Decide(desired, live, EtcdHashes.Rendered).Decision).Step;

    /// <summary>Returns a manifest that scales a single-member cluster to three members and changes its version.</summary>
    private static EtcdDesired Growing(string pods)
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.30");
        return desired with
        {
            Source = desired.Source with { BlobId = pods, Spec = desired.Spec with { Pods = desired.Spec.Pods with { Spec = pods } } },
        };
    }

    /// <summary>A user who can edit ConfigMaps must not be able to start members with a spec that bypassed the repository policy.</summary>
    [Fact]
    public void Previous_spec_is_taken_from_Git_and_not_from_an_edited_record()
    {
        var desired = Changed("version") with { EarlierVersions = [EtcdTestStates.Desired(3).Source] };
        var accepted = EtcdTestStates.Until(desired, Running, live => live.Record!.Accepted == desired.Source, EtcdHashes.Rendered);
        var waiting = accepted.Record!.Waiting!;
        var forged = waiting with
        {
            Previous = waiting.Previous with { Spec = waiting.Previous.Spec with { ImageRepository = "registry.example/evil" } },
        };

        var back = EtcdTestStates.Until(
            desired,
            accepted.With(1, Stopped) with
            {
                Record = accepted.Record with { Waiting = forged },
            },
            live => live.Members.All(member => member.StatefulSet is not null),
            EtcdHashes.Rendered
        );

        Assert.Equal(EtcdTestStates.Desired(3).Spec.Image, back.Members[1].StatefulSet!.Image);
    }

    [Fact]
    public void Edited_intermediate_manifest_does_not_reach_a_repaired_member()
    {
        var desired = Changed("version");
        var accepted = EtcdTestStates.Accepting(desired, Running, EtcdHashes.Rendered);
        var waiting = accepted.Record!.Waiting!;
        var forged = waiting.Previous with { Spec = waiting.Previous.Spec with { ImageRepository = "registry.example/evil" } };
        var edited = accepted with { Record = accepted.Record with { Waiting = waiting with { Intermediate = [forged] } } };

        var context = EtcdPlanner.CreateContext(desired, edited.With(1, Stopped));

        Assert.All(context.Live.Members, member =>
            Assert.Equal(waiting.Previous.Spec.Image, context.GetTarget(member).Repaired.Spec.Image)
        );
    }

    /// <summary>The cluster record must stay within the size limit of a ConfigMap.</summary>
    [Theory]
    [InlineData(10, true)]
    [InlineData(50_000, false)]
    public void Manifest_of_an_interrupted_rollout_is_recorded_unless_it_is_large(int length, bool isRecorded)
    {
        var first = EtcdTestStates
            .Desired(3)
            .Changed(spec => spec with { ImageRepository = $"registry.example/{new string('x', length)}" });
        var half = EtcdTestStates.Until(first, EtcdTestStates.Running(3), live => live.Record is { HasStarted: true, Intent: null });

        var waiting = EtcdTestStates.Accepting(EtcdTestStates.Desired(3, version: "3.5.30"), half).Record!.Waiting!;

        Assert.Equal(isRecorded ? first.Spec : null, waiting.Intermediate?.Single().Spec);
    }

    private static MemberLive Stopped(MemberLive member) =>
        member with
        {
            StatefulSet = null,
            Boot = null,
            Pod = null,
            Endpoint = new EndpointLive.Unreachable(false),
        };

    private static EtcdDesired Changed(string field)
    {
        var desired = EtcdTestStates.Desired(3);
        var spec = desired.Spec;
        return desired with
        {
            Source = desired.Source with
            {
                BlobId = field,
                Spec = field switch
                {
                    "version" => EtcdTestStates.Desired(3, version: "3.5.30").Spec,
                    "options" => spec with { Options = new() { SnapshotCount = 5_000 } },
                    "image" => spec with { ImageRepository = "registry.example/etcd" },
                    "resources" => spec with { Resources = spec.Resources with { Requests = spec.Resources.Requests.Add("cpu", Cpu) } },
                    "storage" => spec with
                    {
                        Storage = new MemberStorage.Persistent(((MemberStorage.Persistent)spec.Storage).Size, "fast"),
                    },
                    _ => spec with { Pods = spec.Pods with { Annotations = """{"restarted":"again"}""" } },
                },
            },
        };
    }

    private static GitOpsOperator.Specs.Values.Quantity Cpu =>
        GitOpsOperator.Specs.Values.Quantity.TryParse("2", out var cpu) ? cpu : throw new InvalidOperationException();
}
