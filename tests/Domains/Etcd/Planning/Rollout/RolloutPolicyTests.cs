using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Rollout;

/// <summary>Tests an upgrade to an operator version that renders the same manifests differently.</summary>
public sealed class RolloutPolicyTests
{
    private static readonly EtcdHashes Newer = EtcdTestStates.Hashes with
    {
        StatefulSet = (desired, index) => $"newer {EtcdTestStates.Hashes.StatefulSet(desired, index)}",
    };

    [Fact]
    public void Operator_upgrade_restarts_no_members_by_default() =>
        Assert.Equal("converged", EtcdPlanner.Decide(EtcdTestStates.Desired(3), EtcdTestStates.Running(3), Newer).Rule);

    [Fact]
    public void Operator_upgrade_restarts_members_if_the_rollout_policy_is_Always()
    {
        var always = With(EtcdTestStates.Desired(3), spec => spec with { RolloutPolicy = RolloutPolicy.Always });

        var end = EtcdTestStates.Until(always, EtcdTestStates.Running(3), _ => false, Newer);

        Assert.All(end.Members, member => Assert.StartsWith("newer", member.Pod!.SpecHash, StringComparison.Ordinal));
        Assert.Equal(
            3,
            EtcdForecast
                .ComputePlan(always, EtcdTestStates.Running(3), Newer)
                .Steps.Count(step => step.Kind == nameof(EtcdStep.UpdateMember))
        );
    }

    [Fact]
    public void Requested_restart_covers_each_member_once_and_the_leader_last()
    {
        var running = EtcdTestStates.Running(3);
        var leader = running.Members.Single(member => MemberHealth.GetStatus(member) is { } status && status.LeaderId == status.MemberId);
        var requested = running with
        {
            Members = [.. running.Members.Select(member => member with { Pod = member.Pod! with { IsRestartDue = true } })],
        };

        var steps = EtcdForecast
            .ComputePlan(EtcdTestStates.Desired(3), requested, EtcdTestStates.Hashes)
            .Steps.Where(step => !step.Minor)
            .ToList();

        var restarts = steps.Where(step => step.Kind == nameof(EtcdStep.UpdateMember)).Select(step => step.Subject).ToList();
        Assert.Equal(3, restarts.Count);
        Assert.Equal($"orders-{leader.Index}", restarts[^1]);
        Assert.Contains(steps, step => step.Kind == nameof(EtcdStep.MoveLeader));
    }

    [Fact]
    public void Setting_a_default_value_explicitly_restarts_no_members()
    {
        var specified = With(EtcdTestStates.Desired(3), spec => spec with { Options = new() { SnapshotCount = 10_000 } });

        Assert.Equal(
            [nameof(EtcdStep.WriteRecord)],
            EtcdForecast
                .ComputePlan(specified, EtcdTestStates.AtRestAsRendered(EtcdTestStates.Desired(3)), EtcdHashes.Rendered)
                .Steps.Select(step => step.Kind)
        );
    }

    [Fact]
    public void Next_manifest_change_rolls_out_the_new_rendering()
    {
        var end = EtcdTestStates.Until(EtcdTestStates.Desired(3, version: "3.5.30"), EtcdTestStates.Running(3), _ => false, Newer);

        Assert.All(end.Members, member => Assert.StartsWith("newer 3.5.30", member.Pod!.SpecHash, StringComparison.Ordinal));
    }

    [Fact]
    public void New_members_get_the_new_rendering_and_existing_members_keep_the_old_one()
    {
        var end = EtcdTestStates.Until(EtcdTestStates.Desired(5), EtcdTestStates.Running(3), _ => false, Newer);

        Assert.Equal(
            [false, false, false, true, true],
            end.Members.Select(member => member.Pod!.SpecHash!.StartsWith("newer", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Member_without_a_desired_hash_is_compared_by_its_spec_hash()
    {
        var old = EtcdTestStates.Running(3);
        old = old.Members.Aggregate(old, (live, member) =>
            live.With(member.Index, m =>
                m with
                {
                    StatefulSet = m.StatefulSet! with { DesiredHash = null },
                    Pod = m.Pod! with { DesiredHash = null },
                }
            )
        );

        Assert.Equal("converged", EtcdPlanner.Decide(EtcdTestStates.Desired(3), old, EtcdTestStates.Hashes).Rule);
        Assert.NotEqual("converged", EtcdPlanner.Decide(EtcdTestStates.Desired(3), old, Newer).Rule);
    }

    [Theory]
    [InlineData("size", false)]
    [InlineData("suspend", false)]
    [InlineData("mode", false)]
    [InlineData("rolloutPolicy", false)]
    [InlineData("version", true)]
    [InlineData("image", true)]
    [InlineData("podAnnotations", true)]
    public void Desired_hash_changes_only_for_fields_that_affect_members(string field, bool ofMembers)
    {
        var desired = EtcdTestStates.Desired(3);
        var changed = With(desired, spec => field switch
            {
                "size" => spec with { Size = 5 },
                "suspend" => spec with { Suspend = true },
                "mode" => spec with { Mode = DriftMode.Report },
                "rolloutPolicy" => spec with { RolloutPolicy = RolloutPolicy.Always },
                "version" => EtcdTestStates.Desired(3, version: "3.5.30").Spec,
                "image" => spec with { ImageRepository = "registry.example/etcd" },
                _ => spec with { Pods = spec.Pods with { Annotations = """{"restarted":"again"}""" } },
            });

        Assert.Equal(
            ofMembers,
            EtcdRendering.HashMemberSettings(desired.ToTarget(), 0) != EtcdRendering.HashMemberSettings(changed.ToTarget(), 0)
        );
    }

    [Fact]
    public void Rendering_difference_is_only_reported_but_a_manual_edit_is_reverted()
    {
        var rendered = EtcdRendering.RenderStatefulSet(EtcdTestStates.Desired(3).ToTarget(), 0, isVoter: true);
        var older = EtcdRendering.RenderStatefulSet(EtcdTestStates.Desired(3).ToTarget(), 0, isVoter: true);
        older.Metadata.Annotations[ObjectLabels.SpecHashAnnotation] = "older";
        older.Spec.Template.Spec.TerminationGracePeriodSeconds = 7;
        older.Metadata.ManagedFields =
        [
            new V1ManagedFieldsEntry
            {
                Manager = ObjectLabels.FieldManager,
                Operation = "Apply",
                FieldsType = "FieldsV1",
                FieldsV1 = System.Text.Json.JsonSerializer.SerializeToElement(
                    new Dictionary<string, object>
                    {
                        ["f:metadata"] = new Dictionary<string, object>
                        {
                            ["f:annotations"] = new Dictionary<string, object> { [$"f:{ObjectLabels.SpecHashAnnotation}"] = new { } },
                        },
                        ["f:spec"] = new Dictionary<string, object>
                        {
                            ["f:template"] = new Dictionary<string, object>
                            {
                                ["f:spec"] = new Dictionary<string, object> { ["f:terminationGracePeriodSeconds"] = new { } },
                            },
                        },
                    }
                ),
            },
        ];

        var reported = Assert.Single(ObjectDrift.Compare(rendered, older, isManifestUnchanged: true), fact =>
            fact.Path.EndsWith("terminationGracePeriodSeconds", StringComparison.Ordinal)
        );
        Assert.Equal(DriftClass.Intent, reported.Class);
        Assert.Contains("rollout policy is Always", reported.Action, StringComparison.Ordinal);
        Assert.DoesNotContain(ObjectDrift.Compare(rendered, older, isManifestUnchanged: true), fact => fact.Reverts);

        older.Spec.Replicas = 0;
        older.Metadata.ManagedFields.Add(
            new V1ManagedFieldsEntry
            {
                Manager = "kubectl-scale",
                Operation = "Update",
                FieldsType = "FieldsV1",
                FieldsV1 = System.Text.Json.JsonSerializer.SerializeToElement(
                    new Dictionary<string, object> { ["f:spec"] = new Dictionary<string, object> { ["f:replicas"] = new { } } }
                ),
            }
        );
        Assert.True(
            Assert.Single(ObjectDrift.Compare(rendered, older, isManifestUnchanged: true), fact => fact.Class == DriftClass.Drift).Reverts
        );
    }

    private static EtcdDesired With(EtcdDesired desired, Func<EtcdSpec, EtcdSpec> change) =>
        desired with
        {
            Source = desired.Source with { Spec = change(desired.Spec) },
        };
}
