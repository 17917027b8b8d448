using System.Text;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

/// <summary>A sandbox whose operator has only the shipped permissions, and a client of the Valkey "carts".</summary>
internal sealed class ValkeyRun(SandboxRun sandbox) : IAsyncDisposable
{
    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public SandboxRun Sandbox => sandbox;

    public ValkeyClient Carts { get; } = new(sandbox.Environment, "carts", Token);

    /// <param name="assets">The folder of a real kube-apiserver, if the test needs one.</param>
    public static async Task<ValkeyRun> StartAsync(string? assets = null, bool hasAppliedObjects = false)
    {
        var run = await StartWithoutOperatorAsync(assets, hasAppliedObjects: hasAppliedObjects);
        run.Sandbox.Environment.StartOperator();
        return run;
    }

    /// <param name="release">A built checkout of an earlier release, which provides the operator, its image and its permissions.</param>
    public static async Task<ValkeyRun> StartWithoutOperatorAsync(
        string? assets = null,
        string? release = null,
        bool hasAppliedObjects = false
    )
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "valkey-server")), "Valkey is missing. Run make binaries");
        var folder = Directory.CreateTempSubdirectory("valkey-").FullName;
        assets ??=
            Environment.GetEnvironmentVariable("TEST_KUBERNETES") == "real"
                ? Environment.GetEnvironmentVariable("KUBEBUILDER_ASSETS")
                : null;
        var programs = release is null ? DemoPrograms.Beside : DemoPrograms.With(Path.Combine(release, "out", DemoPrograms.OperatorName));
        var deploy = release is null ? Checkout.Deploy : Path.Combine(release, "deploy");
        var sandbox = await SandboxRun.StartAsync(
            folder,
            new(programs, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets)
            {
                Deploy = deploy,
                HasAppliedObjects = hasAppliedObjects,
            },
            Token
        );

        return new(sandbox);
    }

    /// <summary>Adds the annotation whose value a remediation quotes.</summary>
    public static string Annotate(string manifest, string name, string remediation) =>
        manifest.Replace(
            "spec:",
            $"  annotations: {{gitops-operator.dev/{name}: '{remediation.Split('"')[1]}'}}\nspec:",
            StringComparison.Ordinal
        );

    /// <summary>Commits a manifest, and waits until the cluster converges or is stopped by the given rule.</summary>
    public async Task<StatusFile> CommitAsync(string manifest, string? rule = null, ValkeyClient? client = null) =>
        await WaitAsync(rule, await PushAsync(manifest, client), client);

    /// <summary>Commits a manifest, and returns the commit.</summary>
    public async Task<string> PushAsync(string manifest, ValkeyClient? client = null)
    {
        await File.WriteAllTextAsync(Path.Combine(sandbox.Clone.Folder, (client ?? Carts).File), manifest, Token);
        return await sandbox.Clone.PushAsync("Change a Valkey", Token);
    }

    public async Task<StatusFile> WaitAsync(string? rule, string? commit = null, ValkeyClient? client = null)
    {
        return StatusFile.Parse(
            await sandbox.UntilFileAsync(
                (client ?? Carts).StatusPath,
                rule ?? "convergence",
                text => text is not null && IsReached(StatusFile.Parse(text)),
                Token
            )
        );

        bool IsReached(StatusFile status) =>
            (commit is null || status.Revision == commit) && (rule is null ? status.Phase == "Converged" : status.Blocked?.Rule == rule);
    }

    /// <summary>Returns a file of the status branch as soon as it contains the text.</summary>
    public Task<string> WaitForTextAsync(string file, string expected) =>
        sandbox.UntilFileAsync(file, expected, text => text?.Contains(expected, StringComparison.Ordinal) == true, Token);

    /// <summary>Makes a client connect with TLS, and trust the CA of its cluster.</summary>
    public async Task UseTlsAsync(ValkeyClient client, string cluster = "carts")
    {
        client.TrustFile = Path.Combine(sandbox.Folder, $"{cluster}-ca.crt");
        await File.WriteAllTextAsync(client.TrustFile, await ReadSecretAsync($"valkey-{cluster}-certificate", "ca.crt"), Token);
    }

    public async Task<string> ReadSecretAsync(string name, string key)
    {
        var path = $"jsonpath={{.data.{key.Replace(".", @"\.", StringComparison.Ordinal)}}}";
        return Encoding.UTF8.GetString(Convert.FromBase64String(await KubectlAsync("get", "secret", name, "-o", path)));
    }

    public Task<string> PatchSecretAsync(string name, params (string Key, string Value)[] entries)
    {
        var data = entries.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetBytes(entry.Value));
        return KubectlAsync("patch", "secret", name, "--type=merge", "-p", JsonSerializer.Serialize(new { data }));
    }

    public Task<string> KubectlAsync(params string[] arguments) => sandbox.KubectlAsync(arguments, Token);

    public Task WaitUntilAsync(string expected, Func<Task<bool>> condition) =>
        sandbox.Watchdog.UntilAsync(expected, _ => condition(), Token);

    public Task InjectAsync(string fault, int index)
    {
        sandbox.MayHaveDrift = true;
        return fault == "delete"
            ? KubectlAsync("delete", "pod", Carts.GetPod(index))
            : sandbox.Environment.InjectFaultAsync(fault, Carts.GetPod(index), Token);
    }

    /// <summary>Asks the servers, because the status in Git may still describe the time before a fault.</summary>
    public async Task WaitForReplicasAsync(int count)
    {
        await Carts.WaitForWritesAsync();
        await WaitUntilAsync($"{count} replicas", async () =>
            (await Carts.SendAsync("INFO", "replication")).AsSpan().Count("state=online") == count
        );
        await Carts.WaitForWritesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Carts.DisposeAsync();
        await sandbox.DisposeAsync();
    }
}
