namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Follows the manual's procedures with clients that know only the connection Secret, like an application's next pod.</summary>
public sealed class ConnectedApplicationTests
{
    private const string Connection = "valkey-shop-connection";
    private const string AllowedMode = "valkey.tls.client.mode=Allowed";
    private const string RequiredMode = "valkey.tls.client.mode=Required";

    [Fact]
    public async Task Example_application_connects_at_each_step_of_enabling_and_disabling_TLS()
    {
        await using var run = await StartAsync();
        var valkey = new AppliedValkey(run, "shop");
        await DeployAsync(run);
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        await DeployAsync(run, AllowedMode);
        await AssertServesAsync("6379");
        var duringSwitch = await run.ReadSecretAsync("default", Connection);

        // Helm waits for the application's new pod, which is ready only if it can connect.
        await DeployAsync(run, AllowedMode, "useTls=true");
        await DeployAsync(run, RequiredMode, "useTls=true");
        await AssertServesAsync("6380");

        // A pod that does not restart keeps the URI that it read while both ports were open.
        var authority = await run.WriteFileAsync("switch-ca.crt", duringSwitch["ca.crt"]);
        Assert.Equal("full", await GetCartAsync(duringSwitch["tlsUri"], "--cacert", authority));

        await DeployAsync(run, AllowedMode);
        await AssertServesAsync("6380");
        duringSwitch = await run.ReadSecretAsync("default", Connection);

        await DeployAsync(run);
        await AssertServesAsync("6379");
        Assert.Equal("full", await GetCartAsync(duringSwitch["plainUri"]));

        Task<string> GetCartAsync(string uri, params string[] options) =>
            run.ExecuteAsync([run.Sandbox.Environment.ValkeyCli!, "-u", uri, "--no-auth-warning", .. options, "GET", "cart"]);

        async Task AssertServesAsync(string port)
        {
            Assert.Equal(port, (await run.ReadSecretAsync("default", Connection))["port"]);
            Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
        }
    }

    [Fact]
    public async Task Etcd_client_needs_no_certificate_until_TLS_is_required()
    {
        await using var run = await StartAsync();
        var etcd = new AppliedEtcd(run, "orders");
        await etcd.ApplyAndWaitAsync();
        await etcd.SendAsync("put", "order", "paid");
        Assert.Matches(@"spec\.size: .*\n +Observed Generation: .*\n +Reason: +ManifestWarnings", await etcd.KubectlAsync("describe"));

        await etcd.ApplyAndWaitAsync("tls: {client: {mode: Allowed}}");
        Assert.Equal("paid", await etcd.GetAsync("order"));
        var duringSwitch = await run.ReadSecretAsync("default", "orders-connection");
        Assert.Equal(duringSwitch["endpoints"], duringSwitch["plainEndpoints"]);

        await etcd.ApplyAndWaitAsync("tls: {client: {mode: Required}}");
        var connection = await run.ReadSecretAsync("default", "orders-connection");
        Assert.Equal(connection["endpoints"], duringSwitch["tlsEndpoints"]);
        Assert.Equal(connection["certificateSecret"], duringSwitch["tlsCertificateSecret"]);
        var certificate = await run.ReadSecretAsync("default", connection["certificateSecret"]);
        string[] options =
        [
            $"--cacert={await run.WriteFileAsync("ca.crt", certificate["ca.crt"])}",
            $"--cert={await run.WriteFileAsync("tls.crt", certificate["tls.crt"])}",
            $"--key={await run.WriteFileAsync("tls.key", certificate["tls.key"])}",
        ];
        Assert.Equal("paid", await etcd.SendAsync(["get", "order", "--print-value-only", .. options]));
    }

    [Fact]
    public async Task Changed_password_reaches_the_Secret_without_a_resync_and_a_reinstallation_never_gets_the_old_one()
    {
        await using var run = await StartAsync("--set=config.timing.resync=1h");
        var valkey = new AppliedValkey(run, "shop");
        await SetPasswordAsync(run, "first");
        await DeployAsync(run, "valkey.auth.secretName=own");
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        // The first change can coincide with the last passes of the installation.
        foreach (var password in (string[])["second", "third"])
        {
            await SetPasswordAsync(run, password);
            await run.WaitUntilAsync(password, async () => (await run.ReadSecretAsync("default", Connection))["password"] == password);
            Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
        }

        await run.HelmAsync("uninstall", "shop", "--wait");
        await run.KubectlAsync("delete", "secrets,pvc", "-l", "app.kubernetes.io/instance=shop");
        await valkey.WaitForStopAsync();
        Assert.Equal("", await run.KubectlAsync("get", "secret", Connection, "--ignore-not-found"));

        await DeployAsync(run);
        await run.WaitUntilAsync("the application's first write", async () => await valkey.SendAsync("EXISTS", "visits") == "1");
    }

    [Fact]
    public async Task Password_in_the_Secret_works_until_the_Secret_has_the_password_of_a_reinstallation()
    {
        await using var run = await StartAsync("--set=config.timing.resync=1h");
        var valkey = new AppliedValkey(run, "shop");
        var chart = await run.WriteChartAsync(valkey.WriteManifest("auth: {secretName: own}"));
        await SetPasswordAsync(run, "first");
        await run.HelmAsync("install", "shop", chart, "--wait");

        // An immutable Secret prolongs the moment between the operator's two writes.
        await run.KubectlAsync("patch", "secret", Connection, "--type=merge", """--patch={"immutable": true}""");
        await run.WhileOperatorIsDownAsync(async () =>
        {
            await run.HelmAsync("uninstall", "shop");
            await SetPasswordAsync(run, "second");
            await run.HelmAsync("install", "shop", chart);
        });
        await run.WaitUntilAsync("the new password", () => CanLogInAsync("second"));
        Assert.Equal("PONG", await valkey.SendAsync("PING"));

        await run.KubectlAsync("delete", "secret", Connection, "--wait=false");
        await valkey.WaitForReadyAsync();
        await SetPasswordAsync(run, "third");
        await run.WaitUntilAsync("the revocation", async () => !await CanLogInAsync("second"));
        Assert.Equal("PONG", await valkey.SendAsync("PING"));
        Assert.False(await CanLogInAsync("first"));

        async Task<bool> CanLogInAsync(string password)
        {
            string[] command = [run.Sandbox.Environment.ValkeyCli!, "-h", "valkey-shop.default.svc", "AUTH", password];
            return (await run.Sandbox.Environment.RunAsync(command, AppliedRun.Token)).Output.Trim() == "OK";
        }
    }

    [Fact]
    public async Task Key_survives_reinstallations_with_less_memory_and_without_the_record()
    {
        await using var run = await StartAsync();
        var valkey = new AppliedValkey(run, "shop");
        await DeployAsync(run);
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        // The object has no finalizer, so Helm can return while the Valkey is still stopping.
        await run.HelmAsync("uninstall", "shop", "--wait");
        await DeployAsync(run);
        await valkey.AssertAppliedAsync(1);
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));

        await run.HelmAsync("uninstall", "shop", "--wait");
        await run.KubectlAsync("wait", "--for=delete", "pod", "-l", "app.kubernetes.io/instance=shop", TestWaitLimit.Argument);
        Assert.Empty(await valkey.ListPodsAsync());
        await DeployAsync(run, "valkey.resources.limits.memory=192Mi");
        await valkey.AssertAppliedAsync(1, "192Mi");
        Assert.DoesNotContain("NeedsApproval", await run.KubectlAsync("get", "events"), StringComparison.Ordinal);

        await run.HelmAsync("uninstall", "shop", "--wait");
        await valkey.WaitForStopAsync();
        await run.KubectlAsync("wait", "--for=delete", TestWaitLimit.Argument, "configmap/valkey-shop-applied");
        await run.KubectlAsync("delete", "configmap", "valkey-shop-record");
        await DeployAsync(run);
        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Valkey_that_is_applied_again_during_its_deletion_resumes_without_a_failover()
    {
        await using var run = await StartAsync();
        var valkey = new AppliedValkey(run, "shop");
        await valkey.ApplyAndWaitAsync("size: 3");
        Assert.Equal("OK", await valkey.SendAsync("SET", "cart", "full"));

        await valkey.KubectlAsync("delete");
        await run.KubectlAsync("wait", "--for=delete", TestWaitLimit.Argument, "pod/valkey-shop-0-0");
        await valkey.ApplyAndWaitAsync("size: 3");

        Assert.Equal("full", await valkey.SendAsync("GET", "cart"));
        Assert.DoesNotMatch("FailedOver|NeedsApproval", await run.KubectlAsync("get", "events"));
    }

    private static Task SetPasswordAsync(AppliedRun run, string password) =>
        run.ApplyAsync($"---\n{{apiVersion: v1, kind: Secret, metadata: {{name: own}}, stringData: {{password: {password}}}}}");

    private static async Task<AppliedRun> StartAsync(params string[] options)
    {
        var run = await AppliedRun.StartWithoutOperatorAsync();
        try
        {
            await run.InstallOperatorAsync(options);
            return run;
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }
    }

    private static Task<string> DeployAsync(AppliedRun run, params string[] values) =>
        run.HelmAsync(
            "upgrade",
            "--install",
            "shop",
            Checkout.File("examples", "chart"),
            "--wait",
            $"--set={string.Join(',', values.Prepend("valkey.size=1"))}"
        );
}
