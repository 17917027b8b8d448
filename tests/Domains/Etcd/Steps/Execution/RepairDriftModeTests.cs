using System.Net.Sockets;
using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Domains.Etcd.Tests.Live;
using GitOpsOperator.Domains.Etcd.Tests.Rendering;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// A repair renders a member from the manifest that the member last ran. The accepted manifest still decides whether manual edits are kept.
/// </summary>
public sealed class RepairDriftModeTests
{
    private const int Index = 1;
    private const string RemoveProbe = """[{"op": "remove", "path": "/spec/template/spec/containers/0/readinessProbe"}]""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("report", "correct", true, false)]
    [InlineData("report", "correct", false, true)]
    [InlineData("correct", "report", false, false)]
    public async Task Repair_keeps_a_manual_edit_only_if_the_accepted_manifest_is_in_report_mode(
        string previousMode,
        string committedMode,
        bool isAccepted,
        bool isKept
    )
    {
        var previous = Manifests.Desired($"mode: {previousMode}");
        var committed = Manifests.Desired($"mode: {committedMode}, options: {{heartbeatInterval: 90}}");
        var running = EtcdTestStates.AtRestAsRendered(previous);
        var live = (isAccepted ? EtcdTestStates.Accepting(committed, running, EtcdHashes.Rendered) : running).With(Index, member =>
            member.HeldUp()
        );
        var set = EtcdRendering.RenderStatefulSet(previous.GetEffectiveTarget(running), Index, isVoter: true);
        await using var api = await ManualEditRunner.StartAsync(previous.Owner, Token);
        await api.Objects.ApplyAsync(api.Objects.Kinds.StatefulSets, set, Token);
        await api.PatchAsync(set, new V1Patch(RemoveProbe, V1Patch.PatchType.JsonPatch), Token);
        using var endpoints = new EtcdEndpoints(EtcdEndpoints.DefaultDeadline, TimeProvider.System, (_, _) =>
            throw new SocketException((int)SocketError.HostNotFound)
        );
        var time = new SteppedTime();
        var executor = new EtcdExecutor(api.Client, api.View, endpoints, new(), time);
        var repair = new EtcdStep.UpdateMember(Index, From: null, previous.Spec.Version, IsIrreversible: false) { IsRepair = true };

        Assert.IsType<StepOutcome.Done>(await executor.ExecuteAsync(committed, live, time.GetTimestamp(), repair, Token));

        var repaired = await api.Objects.Kinds.StatefulSets.ReadAsync(ObjectKey.From(set), Token);
        Assert.Equal(isKept, repaired.Spec.Template.Spec.Containers[0].ReadinessProbe is null);
    }
}
