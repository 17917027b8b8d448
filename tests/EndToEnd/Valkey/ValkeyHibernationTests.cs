namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyHibernationTests
{
    [Fact]
    public async Task Hibernation_under_a_writing_client_keeps_every_acknowledged_write()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();

        // A primary other than the first member shows that the order follows the role.
        await run.InjectAsync("delete", 0);
        await run.WaitForReplicasAsync(2);
        var primary = await run.Carts.FindPrimaryAsync();

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "hibernate: true"));
        await run.WaitForTextAsync(run.Carts.StatusPath, "hibernating, volumes retained");
        Assert.DoesNotContain("pod/", await run.KubectlAsync("get", "pods", "-o", "name"), StringComparison.Ordinal);
        Assert.Contains("\"Kind\":\"Safety\"", await ReadRecordAsync(), StringComparison.Ordinal);

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: ["hibernate: true", "config: {timeout: 60}"]));
        await run.WaitForTextAsync(run.Carts.StatusPath, "changes are not applied while the cluster hibernates");

        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "config: {timeout: 60}"));
        await run.WaitForReplicasAsync(2);
        Assert.Equal(primary, await run.Carts.FindPrimaryAsync());
        Assert.Equal("timeout\n60", await run.Carts.AdministerAsync(primary, "CONFIG", "GET", "timeout"));
        Assert.Empty(await run.Carts.FindLostWritesAsync());

        Task<string> ReadRecordAsync() =>
            run.KubectlAsync("get", "configmap", "valkey-carts-record", "-o", @"jsonpath={.data.record\.json}");
    }
}
