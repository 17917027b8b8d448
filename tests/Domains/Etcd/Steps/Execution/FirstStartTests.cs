using GitOpsOperator.Domains.Etcd.Steps.Execution;
using GitOpsOperator.Domains.Etcd.Steps.Members;
using GitOpsOperator.Reconcile.Decisions.Steps;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>
/// etcd does not start without its boot ConfigMap. With TLS, the operator creates that ConfigMap for a joining member only after DNS has
/// had time to publish the pod's address.
/// </summary>
[Tier(Tier.Test)]
public sealed class FirstStartTests
{
    private static readonly EtcdNames Names = OneMemberWorld.Names;

    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Boot_config_is_written_after_the_pod_address_has_had_time_to_publish()
    {
        await using var world = await OneMemberWorld.StartAsync();
        var executor = new EtcdExecutor(world.Client, world.View, world.Endpoints, new(), _time);
        Assert.False(await StartsAsync(world, executor));

        var pod = await CreatePodAsync(world);
        Assert.False(await StartsAsync(world, executor));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(await StartsAsync(world, executor));

        pod.Status = new() { Phase = "Pending", PodIP = "192.0.2.1" };
        await world.Client.CoreV1.ReplaceNamespacedPodStatusAsync(pod, pod.Name(), "default", cancellationToken: Token);
        Assert.False(await StartsAsync(world, executor));
        _time.Advance(PodDnsDelay.TimeToPublish);
        Assert.True(await StartsAsync(world, executor));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Member_starts_immediately_without_TLS_or_after_the_grace_period(bool isEncrypted, bool isGraceOver)
    {
        await using var world = await OneMemberWorld.StartAsync();
        var executor = new EtcdExecutor(world.Client, world.View, world.Endpoints, new(), _time);

        Assert.True(await StartsAsync(world, executor, isEncrypted, isGraceOver));
    }

    /// <summary>
    /// Runs the step once and returns whether it completed. Asserts that the boot ConfigMap exists only if the step completed.
    /// </summary>
    private async Task<bool> StartsAsync(OneMemberWorld world, EtcdExecutor executor, bool isEncrypted = true, bool isGraceOver = false)
    {
        var seen = await world.ObserveAsync();
        var member = seen.Members.FirstOrDefault(member => member.Index == 1) ?? new MemberLive(1);
        var live = seen with
        {
            Record = OneMemberWorld.Record(2),
            Members = [member with { Endpoint = new EndpointLive.Unreachable(false) { CannotStart = isGraceOver } }],
        };
        var step = new EtcdStep.StartMember(
            1,
            [new(1, Names.GetMemberName(0), Names.GetPeerUrl(0, isEncrypted), false), new(2, "", Names.GetPeerUrl(1, isEncrypted), true)]
        );

        var isDone = await executor.ExecuteAsync(world.Desired(2), live, _time.GetTimestamp(), step, Token) is StepOutcome.Done;

        await world.View.StatefulSets.WaitAsync(new("default", Names.GetMemberName(1)), set => set is not null, Token);
        var maps = await world.Client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token);
        Assert.Equal(isDone, maps.Items.Any(map => map.Name() == Names.GetBootName(1)));
        return isDone;
    }

    private static async Task<V1Pod> CreatePodAsync(OneMemberWorld world)
    {
        var set = await world.Client.AppsV1.ReadNamespacedStatefulSetAsync(Names.GetMemberName(1), "default", cancellationToken: Token);
        var template = set.Spec.Template;
        template.Metadata.Name = Names.GetPodName(1);
        template.Spec.Volumes = [new V1Volume { Name = "data", EmptyDir = new() }];
        var pod = await world.Client.CoreV1.CreateNamespacedPodAsync(
            new V1Pod { Metadata = template.Metadata, Spec = template.Spec },
            "default",
            cancellationToken: Token
        );
        await world.View.Pods.WaitAsync(new("default", Names.GetPodName(1)), item => item is not null, Token);
        return pod;
    }
}
