namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyKubectlTests
{
    [Fact]
    public async Task Kubectl_shows_the_status_until_the_cluster_and_its_manifest_are_deleted()
    {
        await using var run = await ValkeyRun.StartAsync();
        var manifest = run.Carts.WriteManifest(2, fields: "deletionPolicy: Delete");
        var revision = (await run.CommitAsync(manifest)).Revision;

        await WaitForFieldAsync(run, "{.status.phase}", "Converged");
        var table = (await run.KubectlAsync("get", "valkey"))
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToList();
        Assert.Equal(["NAME", "SIZE", "READY", "VERSION", "PHASE", "REVISION", "BACKUP", "AGE"], table[0]);
        Assert.Equal($"carts 2 2 9.1.0 Converged {revision}", string.Join(' ', table[1][..^1]));
        await run.KubectlAsync("wait", "--for=condition=Ready", "valkey/carts");

        // A member that does not respond has no version.
        await run.InjectAsync("stop", 1);
        await WaitForFieldAsync(run, "{.status.ready}", "1");
        Assert.Equal("9.1.0", await run.KubectlAsync("get", "valkey/carts", "-o", "jsonpath={.status.version}"));
        await run.InjectAsync("continue", 1);

        var refusal = await run.CommitAsync(ValkeyRun.Annotate(manifest, "tombstone", "\"other\""), "valkey-tombstone");
        await WaitForFieldAsync(run, "{.status.blocked.rule}", "valkey-tombstone");
        await run.CommitAsync(ValkeyRun.Annotate(manifest, "tombstone", refusal.Blocked!.Remediation));

        // The operator treats a repository without any file as an accident.
        var file = Path.Combine(run.Sandbox.Clone.Folder, run.Carts.File);
        var otherFile = Path.Combine(Path.GetDirectoryName(file)!, "other.yaml");
        await File.WriteAllTextAsync(otherFile, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: other}\n", ValkeyRun.Token);
        File.Delete(file);
        await run.Sandbox.Clone.PushAsync("Remove the Valkey", ValkeyRun.Token);
        await run.WaitUntilAsync("the deleted resource", async () => (await run.KubectlAsync("get", "valkey", "-o", "name")).Length == 0);
    }

    private static Task WaitForFieldAsync(ValkeyRun run, string path, string expected) =>
        run.WaitUntilAsync($"{path} to be {expected}", async () =>
            await run.KubectlAsync("get", "valkey/carts", "--ignore-not-found", "-o", $"jsonpath={path}") == expected
        );
}
