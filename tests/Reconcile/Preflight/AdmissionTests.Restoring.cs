using static GitOpsOperator.Reconcile.Tests.Preflight.AdmissionSession;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

public abstract partial class AdmissionTests
{
    [Theory]
    [InlineData("mirror-restored", false)]
    [InlineData("mirror-reclaimed", true)]
    public async Task Restored_object_has_no_drift_and_loses_a_field_that_Git_removes(string name, bool isReclaimedFirst)
    {
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(name));
        await RestoreAsync(session, name);
        if (isReclaimedFirst)
        {
            await session.Objects.ReclaimFieldOwnershipAsync(Set(name), Token);
            Assert.Equal(ObjectLabels.FieldManager, Assert.Single((await session.ReadAsync(name)).Metadata.ManagedFields).Manager);
        }

        await AssertFollowsGitAsync(session, name);
    }

    [Fact]
    public async Task Edits_from_before_and_after_a_restore_are_still_drift()
    {
        const string Name = "inject-restored";
        const string Variable = $"Drift {Pod}.containers[main].env[GOGC] open";
        const string Sidecar = $"Admission {Pod}.containers[proxy]";
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(Name));
        await session.EditAsync(Name, """{"spec":{"template":{"spec":{"containers":[{"name":"main","env":[{"name":"GOGC"}]}]}}}}""");
        await RestoreAsync(session, Name);
        await session.EditAsync(Name, """{"spec":{"template":{"spec":{"securityContext":{"runAsUser":7}}}}}""");
        Assert.Equal([$"Drift {User} open reverts", Sidecar, Variable], Describe(await session.CompareAsync(Set(Name))));

        await session.RevertAsync(Set(Name));

        Assert.Equal([Variable], Describe((await session.CompareAsync(Set(Name))).RemoveAll(fact => !fact.IsDrift)));
    }

    protected async Task AssertSurvivesClearedManagersAsync(string name)
    {
        await using var session = await StartAsync(api);
        await session.ApplyAsync(Set(name));
        await session.EditAsync(name, """{"metadata":{"managedFields":[{}]}}""");
        Assert.Null((await session.ReadAsync(name)).Metadata.ManagedFields);

        await AssertFollowsGitAsync(session, name);
    }

    private static async Task AssertFollowsGitAsync(AdmissionSession session, string name)
    {
        Assert.Equal([$"Admission {Image}"], Describe(await session.CompareAsync(Set(name))));
        var next = Set(name, memory: "512Mi");
        next.Spec.Template.Spec.Containers[0].Resources.Requests.Remove("cpu");
        next.Metadata.Annotations.Remove(ObjectLabels.SpecHashAnnotation);
        next = RenderedHash.AddHashAnnotation(next);
        Assert.DoesNotContain(await session.CompareAsync(next), fact => fact.IsDrift);

        await session.ApplyAsync(next);

        Assert.Equal(["memory"], (await session.ReadAsync(name)).Spec.Template.Spec.Containers[0].Resources.Requests.Keys);
        Assert.Equal([$"Admission {Image}"], Describe(await session.CompareAsync(next)));
    }

    private static async Task RestoreAsync(AdmissionSession session, string name)
    {
        var backup = await session.ReadAsync(name);
        backup.Metadata = new V1ObjectMeta
        {
            Name = name,
            Labels = backup.Metadata.Labels,
            Annotations = backup.Metadata.Annotations,
        };
        await session.Client.AppsV1.DeleteNamespacedStatefulSetAsync(name, "default", cancellationToken: Token);
        await session.Client.AppsV1.CreateNamespacedStatefulSetAsync(backup, "default", fieldManager: "backup", cancellationToken: Token);
    }
}
