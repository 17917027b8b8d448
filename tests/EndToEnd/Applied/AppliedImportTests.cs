namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>An import lasts longer than the release that starts it.</summary>
[Tier(Tier.Long)]
public sealed class AppliedImportTests
{
    private const string Import = "importFrom: {endpoint: 'old.default.svc:6379'}";

    [Fact]
    public async Task Argo_CD_ends_the_sync_of_an_import_and_applies_its_cutover()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await StartSourceAndOperatorAsync(run);
        await using var argo = await ArgoCd.StartAsync(run);
        var application = await argo.CreateApplicationAsync("shop", "shop");
        var valkey = new AppliedValkey(run, "carts");

        await application.StartSyncAsync(await CommitAsync(valkey.WriteManifest(Import), writers: 1));
        await AssertAwaitsCutoverAsync(run, valkey);
        await application.WaitForSyncAsync("Succeeded");
        await application.WaitForHealthAsync("carts", "Healthy", "stop all writers");

        // The writers are in a later wave, so a failed sync could not stop them.
        await SendToSourceAsync(run, "RPUSH", "cart", "last");
        await application.SyncAsync(await CommitAsync(valkey.WriteManifest(Import), writers: 0));
        Assert.Equal("0", await run.KubectlAsync("get", "configmap/application", "-o", "jsonpath={.data.writers}"));

        await application.SyncAsync(await CommitAsync(valkey.WriteManifest(), writers: 1));
        Assert.Equal("2", await valkey.SendAsync("LLEN", "cart"));

        Task<string> CommitAsync(string manifest, int writers) =>
            run.CommitAsync(
                "shop.yaml",
                $$"""
                {{manifest}}---
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: application, annotations: {argocd.argoproj.io/sync-wave: "1"} }
                data: {writers: "{{writers}}"}
                """,
                "shop"
            );
    }

    [Fact]
    public async Task Import_survives_the_rollback_of_its_release_and_fails_no_release_itself()
    {
        const string FailingHook = """
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: migration, annotations: {helm.sh/hook: post-install}}
            spec:
              restartPolicy: Never
              containers: [{name: migration, image: "valkey/valkey:9.1.0", command: [/bin/sh, -c, "exit 1"]}]
            """;
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await StartSourceAndOperatorAsync(run);
        var valkey = new AppliedValkey(run, "carts");
        string[] release = ["upgrade", "--install", "shop", await run.WriteChartAsync(valkey.WriteManifest(Import) + FailingHook)];

        var failure = run.FailHelmAsync([.. release, "--rollback-on-failure"]);
        await run.WaitUntilAsync("the first pod", async () => await valkey.ListPodsAsync() is [_]);
        var pods = await valkey.ListPodsAsync();
        Assert.Contains("post-install", await failure, StringComparison.Ordinal);
        await run.KubectlAsync("wait", "--for=delete", "configmap/valkey-carts-applied", TestWaitLimit.Argument);
        Assert.Equal(pods, await valkey.ListPodsAsync());

        await run.WriteChartAsync(valkey.WriteManifest(Import));
        await run.HelmAsync([.. release, "--rollback-on-failure"]);
        await AssertAwaitsCutoverAsync(run, valkey);
        await SendToSourceAsync(run, "RPUSH", "cart", "last");
        Assert.Equal(pods, await valkey.ListPodsAsync());

        await run.WriteChartAsync(valkey.WriteManifest());
        await run.HelmAsync([.. release, "--rollback-on-failure"]);
        Assert.Equal("2", await valkey.SendAsync("LLEN", "cart"));
    }

    private static async Task AssertAwaitsCutoverAsync(AppliedRun run, AppliedValkey valkey)
    {
        Task<string> ReadAsync(string type, string field) =>
            valkey.ReadAsync($$"""{.status.conditions[?(@.type=="{{type}}")].{{field}}}""");
        await run.WaitUntilAsync("a current copy", async () =>
            (await ReadAsync("Ready", "message")).Contains("stop all writers", StringComparison.Ordinal)
        );
        Assert.Equal(("ActionRequired", "False"), (await ReadAsync("Ready", "reason"), await ReadAsync("Available", "status")));
    }

    private static async Task StartSourceAndOperatorAsync(AppliedRun run)
    {
        string[] server = ["valkey-server", "--protected-mode", "no", "--save", "", "--repl-diskless-sync-delay", "0"];
        await run.KubectlAsync(["run", "old", "--image=valkey/valkey:9.1.0", "--command", "--", .. server]);
        await run.KubectlAsync("expose", "pod", "old", "--port=6379");
        await run.InstallOperatorAsync("--set=config.appliedObjects.allow.importFrom={old.default.svc:6379}");
        await run.KubectlAsync("wait", "--for=condition=Ready", "pod/old", TestWaitLimit.Argument);
        await SendToSourceAsync(run, "RPUSH", "cart", "first");
    }

    private static Task<string> SendToSourceAsync(AppliedRun run, params string[] command) =>
        run.ExecuteAsync([run.Sandbox.Environment.ValkeyCli!, "-h", "old.default.svc", .. command]);
}
