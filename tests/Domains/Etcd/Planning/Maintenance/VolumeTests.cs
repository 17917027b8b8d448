using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Maintenance;

/// <summary>Tests changes to the volume size and storage class.</summary>
public sealed class VolumeTests
{
    private static readonly EtcdLive Running = EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3));

    [Fact]
    public void Volumes_expand_in_place_before_a_rolling_restart()
    {
        var plan = EtcdForecast.ComputePlan(Of("2Gi"), Running, EtcdHashes.Rendered);

        Assert.Equal(
            [
                nameof(GrowClaim),
                nameof(GrowClaim),
                nameof(GrowClaim),
                nameof(EtcdStep.RestoreMember),
                nameof(EtcdStep.RestoreMember),
                nameof(EtcdStep.RestoreMember),
                nameof(EtcdStep.UpdateMember),
                nameof(EtcdStep.UpdateMember),
                nameof(EtcdStep.MoveLeader),
                nameof(EtcdStep.UpdateMember),
            ],
            plan.MajorSteps.Select(step => step.Kind)
        );
        var end = EtcdTestStates.Until(Of("2Gi"), Running, _ => false, EtcdHashes.Rendered);
        Assert.All(end.Members, member => Assert.Equal((Size("2Gi"), Size("2Gi")), (member.Claim!.Size, member.StatefulSet!.ClaimSize)));
    }

    [Fact]
    public void Size_increase_can_be_reverted_before_any_volume_has_expanded()
    {
        // If the storage class does not support expansion, the user must be able to revert the change.
        var accepted = EtcdTestStates.Until(Of("2Gi"), Running, live => live.Record!.Accepted == Of("2Gi").Source, EtcdHashes.Rendered);
        Assert.Equal(
            "converged",
            EtcdPlanner
                .Decide(EtcdTestStates.Desired(3), EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3)), EtcdHashes.Rendered)
                .Rule
        );
        Assert.Null(EtcdPlanner.DecideNextStep(EtcdTestStates.Desired(3), accepted).Blocker);
    }

    [Theory]
    [InlineData("512Mi", null)]
    [InlineData("1Gi", "fast")]
    public void Smaller_size_or_different_storage_class_replaces_the_members(string size, string? storageClass)
    {
        var desired = Of(size, storageClass);

        var plan = EtcdForecast.ComputePlan(desired, Running, EtcdHashes.Rendered);
        var end = EtcdTestStates.Until(desired, Running, _ => false, EtcdHashes.Rendered);

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Equal(new(Add: 0, Remove: 0, Replace: 3, Restart: 0), plan.Summary);
        Assert.Equal([3, 4, 5], end.Voters.Select(voter => voter.Index));
        Assert.All(end.Members, member =>
            Assert.Equal((Size(size), storageClass), (member.Claim!.Size!.Value, member.StatefulSet!.StorageClass))
        );
    }

    [Fact]
    public void Volume_size_too_small_for_the_data_is_rejected()
    {
        var full = Running.With(1, member =>
            member with
            {
                Endpoint = new EndpointLive.Reachable(
                    MemberHealth.GetStatus(member)! with
                    {
                        DbSizeBytes = 300 << 20,
                        DbSizeInUseBytes = 300 << 20,
                    }
                ),
            }
        );

        Assert.Equal("storage-change", EtcdPlanner.DecideNextStep(Of("512Mi"), full).Blocker?.Rule);
    }

    /// <summary>A volume cannot change its storage class. The old volumes are replaced anyway, so they are not expanded first.</summary>
    [Fact]
    public void Changing_size_and_class_together_replaces_members_without_expansion()
    {
        var from = EtcdTestStates.Until(
            Of("1Gi", "slow"),
            EtcdTestStates.Nothing with
            {
                Certificates = new(),
            },
            _ => false,
            EtcdHashes.Rendered
        );

        var plan = EtcdForecast.ComputePlan(Of("2Gi", "fast"), from, EtcdHashes.Rendered);
        var end = EtcdTestStates.Until(Of("2Gi", "fast"), from, _ => false, EtcdHashes.Rendered);

        Assert.DoesNotContain(plan.Steps, step => step.Kind == nameof(GrowClaim));
        Assert.Equal(new(Add: 0, Remove: 0, Replace: 3, Restart: 0), plan.Summary);
        Assert.All(end.Members, member => Assert.Equal((Size("2Gi"), "fast"), (member.Claim!.Size, member.StatefulSet!.StorageClass)));
    }

    [Theory]
    [InlineData(null, "standard", true, 0)]
    [InlineData("standard", null, true, 0)]
    [InlineData("standard", null, false, 3)]
    public void Members_are_kept_if_only_the_name_of_their_class_changes(string? before, string? after, bool isDefault, int replacements)
    {
        var live = EtcdTestStates.AtRestAsRendered(Of("1Gi", before));
        MemberLive Observe(MemberLive member) =>
            member with
            {
                Claim = member.Claim! with { StorageClass = "standard", HasDefaultClass = isDefault },
            };

        var plan = EtcdForecast.ComputePlan(Of("1Gi", after), live with { Members = [.. live.Members.Select(Observe)] });

        Assert.Null(plan.Stop);
        Assert.Equal(replacements, plan.Summary.Replace);
    }

    /// <summary>
    /// The operator reads the current storage class from the PVC, because a recreated StatefulSet may already specify the new class.
    /// </summary>
    [Fact]
    public void Storage_class_migration_survives_a_recreated_StatefulSet()
    {
        var from = EtcdTestStates.Until(
            Of("1Gi", "slow"),
            EtcdTestStates.Nothing with
            {
                Certificates = new(),
            },
            _ => false,
            EtcdHashes.Rendered
        );
        var moving = EtcdTestStates.Until(
            Of("1Gi", "fast"),
            from,
            live => live.Record!.Accepted == Of("1Gi", "fast").Source,
            EtcdHashes.Rendered
        );

        var end = EtcdTestStates.Until(
            Of("1Gi", "fast"),
            moving.With(1, member => member with { StatefulSet = null }),
            _ => false,
            EtcdHashes.Rendered
        );

        Assert.Equal([3, 4, 5], end.Voters.Select(voter => voter.Index));
    }

    [Fact]
    public void Manually_expanded_volumes_are_kept_during_a_rolling_restart()
    {
        var enlarged = Running.Members.Aggregate(Running, (live, member) =>
            live.With(member.Index, m => m with { Claim = m.Claim! with { Size = Size("4Gi") } })
        );

        var end = EtcdTestStates.Until(EtcdTestStates.Desired(3, version: "3.5.30"), enlarged, _ => false, EtcdHashes.Rendered);

        Assert.Equal([0, 1, 2], end.Voters.Select(voter => voter.Index));
        Assert.All(end.Members, member => Assert.Equal(Size("4Gi"), member.Claim!.Size));
    }

    /// <summary>The storage class does not support expansion. The operator reports the failure and applies the other changes.</summary>
    [Fact]
    public void Failed_volume_expansion_does_not_block_other_changes()
    {
        var large = Refusing(EtcdTestStates.AtRestAsRendered(Of("8Gi")), "16Gi");
        var desired = Of("16Gi") with { Source = Of("16Gi").Source with { Spec = Of("16Gi").Spec with { Size = 5 } } };

        var end = EtcdTestStates.Until(desired, large, _ => false, EtcdHashes.Rendered);

        Assert.Equal(5, end.Voters.Count());
        var blocker = EtcdPlanner.DecideNextStep(desired, end).Blocker!;
        Assert.Equal("volume-not-enlarged", blocker.Rule);
        Assert.Contains("the class cannot", blocker.Reason, StringComparison.Ordinal);
    }

    /// <summary>A restart would apply the quota for the larger size, and the data could then outgrow the existing volume.</summary>
    [Fact]
    public void Failed_volume_expansion_restarts_no_members()
    {
        var plan = EtcdForecast.ComputePlan(Of("2Gi"), Refusing(Running, "2Gi"), EtcdHashes.Rendered);

        Assert.Equal("volume-not-enlarged", plan.Stop?.Rule);
        Assert.Empty(plan.MajorSteps);
    }

    /// <summary>The upgrade restarts the members, but their quota must still match the existing volume size.</summary>
    [Fact]
    public void Upgrade_proceeds_with_the_current_volume_size_if_expansion_fails()
    {
        var desired = Of("2Gi") with
        {
            Source = Of("2Gi").Source with
            {
                Spec = Of("2Gi").Spec with { Version = EtcdTestStates.Desired(3, version: "3.5.30").Spec.Version },
            },
        };

        var end = EtcdTestStates.Until(desired, Refusing(Running, "2Gi"), _ => false, EtcdHashes.Rendered);

        Assert.Equal("volume-not-enlarged", EtcdPlanner.DecideNextStep(desired, end).Blocker?.Rule);
        Assert.All(end.Members, member =>
            Assert.Equal((desired.Spec.Image, Size("1Gi")), (member.Pod!.Image, member.StatefulSet!.ClaimSize))
        );
    }

    [Theory]
    [InlineData("512Mi", null)]
    [InlineData("1Gi", "fast")]
    public void Storage_change_committed_during_a_restart_replaces_the_members(string size, string? storageClass)
    {
        var restarting = EtcdTestStates.Until(
            EtcdTestStates.Desired(3, version: "3.5.30"),
            Running,
            live => live.Members.Any(member => member.Pod is { Terminating: true }),
            EtcdHashes.Rendered
        );
        var desired = Of(size, storageClass);
        desired = desired with
        {
            Source = desired.Source with
            {
                Spec = desired.Spec with { Version = EtcdTestStates.Desired(3, version: "3.5.30").Spec.Version },
            },
        };

        var end = EtcdTestStates.Until(desired, restarting, _ => false, EtcdHashes.Rendered);

        Assert.Equal([3, 4, 5], end.Voters.Select(voter => voter.Index));
        Assert.All(end.Members, member => Assert.Equal(storageClass, member.StatefulSet!.StorageClass));
    }

    [Fact]
    public void Switch_to_persistent_storage_can_be_reverted_until_a_voter_uses_it()
    {
        var ephemeral = EtcdTestStates.Desired(3, ephemeral: true);
        var persistent = Of("8Gi");
        var before = EtcdTestStates.AtRestAsRendered(ephemeral);
        var joining = EtcdTestStates.Until(persistent, before, live => live.Members is [_, _, _, { Pod: not null }], EtcdHashes.Rendered);
        var pending = joining.With(3, m =>
            m.HeldUp(pod => pod with { Phase = PodPhase.Pending, NodeNotReadyReason = "no claim is bound" })
        );

        var end = EtcdTestStates.Until(ephemeral, pending, _ => false, EtcdHashes.Rendered);

        Assert.Equal(ephemeral.Source, end.Record!.Accepted);
        Assert.Equal([0, 1, 2], end.Members.Select(member => member.Index));

        var joined = EtcdTestStates.Until(persistent, before, live => live.Voters.Count() == 4, EtcdHashes.Rendered);
        var refused = EtcdTestStates.Until(ephemeral, joined, _ => false, EtcdHashes.Rendered);
        Assert.Equal("storage-change", EtcdPlanner.DecideNextStep(ephemeral, refused).Blocker?.Rule);
    }

    [Fact]
    public void Refused_expansion_does_not_hide_the_replacements_for_another_storage_class()
    {
        var blocked = EtcdTestStates.Until(Of("2Gi"), Refusing(Running, "2Gi"), _ => false, EtcdHashes.Rendered);

        var plan = EtcdForecast.ComputePlan(Of("2Gi", "expandable"), blocked, EtcdHashes.Rendered);

        Assert.Equal((3, null), (plan.Summary.Replace, plan.Stop));
    }

    [Fact]
    public void Manifest_waits_for_a_check_without_a_result()
    {
        var choice = EtcdPlanner.Create(Of("2Gi"), EtcdHashes.Rendered).Next(Running with { PodCheck = PodCheck.CreatePending("timeout") });

        Assert.Equal(WaitKind.Check, Assert.IsType<Decision<EtcdStep>.Progress>(choice.Decision).Kind);
    }

    private static EtcdLive Refusing(EtcdLive live, string size) =>
        live.Members.Aggregate(live, (all, member) =>
            all.With(member.Index, m => m with { Claim = m.Claim! with { ExpansionError = new("the class cannot", Size(size)) } })
        );

    private static Quantity Size(string text) => Quantity.TryParse(text, out var size) ? size : throw new ArgumentException(text);

    private static EtcdDesired Of(string size, string? storageClass = null)
    {
        var desired = EtcdTestStates.Desired(3);
        return desired with
        {
            Source = desired.Source with
            {
                BlobId = size + storageClass,
                Commit = size + storageClass,
                Spec = desired.Spec with { Storage = new MemberStorage.Persistent(Size(size), storageClass) },
            },
        };
    }
}
