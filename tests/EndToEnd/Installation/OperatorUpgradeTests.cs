using System.Text.RegularExpressions;
using GitOpsOperator.Demo;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Installation;

/// <summary>Replaces a released operator with this one. </summary>
[Tier(Tier.Nightly)]
public sealed partial class OperatorUpgradeTests
{
    private const string Release = "00829e0a";

    private static CancellationToken Token => ValkeyRun.Token;

    [Fact]
    public async Task Upgrade_restarts_no_pod_and_changes_no_record()
    {
        await using var run = await ValkeyRun.StartWithoutOperatorAsync();
        await RemoveNewerOptionsAsync(Path.Combine(run.Sandbox.EnvironmentFolder, "operator.yaml"));
        run.Sandbox.Environment.StartOperator([
            Environment.GetEnvironmentVariable("TEST_RELEASED_OPERATOR") ?? await BuildReleaseAsync(run.Sandbox.Folder),
        ]);
        var etcdFile = Path.Combine(run.Sandbox.Clone.Folder, "clusters", "orders.yaml");
        await File.WriteAllTextAsync(
            etcdFile,
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec:
              size: 3
              version: {{Binaries.Etcd(Binaries.Newer)}}
              storage: {size: 1Gi}
              tls: {}
            """,
            Token
        );
        var manifest = run.Carts.WriteManifest(3, fields: "config: {maxmemory-policy: volatile-lru}");
        await CommitAsync(run, manifest);
        var before = await ReadPodsAndRecordsAsync(run);
        await run.Carts.StartWritingAsync();

        await run.Sandbox.Environment.KillOperatorAsync();
        run.Sandbox.Environment.StartOperator();
        await run.WaitUntilAsync(
            "the new permissions",
            async () => await run.Carts.AdministerAsync(2, "ACL", "DRYRUN", "default", "ROLE") == "OK"
        );
        const string Comment = "\n# A changed file makes the new operator report a revision.\n";
        await File.AppendAllTextAsync(etcdFile, Comment, Token);
        await CommitAsync(run, manifest + Comment);

        Assert.Equal(before, await ReadPodsAndRecordsAsync(run));

        // The released pods also take part in the rollout that enables the newer features.
        const string Users = "auth: {users: [{name: reports, password: {secret: valkey-carts-auth}, rules: +@read}]}";
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Users, "tls: {client: {mode: Allowed}}"]));
        Assert.Empty(await run.Carts.FindLostWritesAsync());
    }

    /// <summary>The release does not know <c>valkey.image</c>, and this test takes no backups.</summary>
    private static async Task RemoveNewerOptionsAsync(string configuration)
    {
        var lines = await File.ReadAllLinesAsync(configuration, Token);
        await File.WriteAllLinesAsync(configuration, lines.Where(line => !line.StartsWith("  image:", StringComparison.Ordinal)), Token);
    }

    private static async Task<string> BuildReleaseAsync(string folder)
    {
        const string Script = """mkdir "$3" && git -C "$1" archive "$2" | tar -x -C "$3" && "$3/scripts/build.sh" operator""";
        var source = Path.Combine(folder, "release");
        await ProgramRun.OutputAsync(["bash", "-o", "pipefail", "-c", Script, "-", Checkout.Root, Release, source], null, Token);
        return Path.Combine(source, "out", "gitops-operator");
    }

    private static async Task CommitAsync(ValkeyRun run, string manifest)
    {
        var revision = (await run.CommitAsync(manifest)).Revision;
        await run.Sandbox.UntilFileAsync(
            "status/default/orders.yaml",
            "convergence",
            text => text is not null && StatusFile.Parse(text) is { Phase: "Converged" } status && status.Revision == revision,
            Token
        );
    }

    private static async Task<string[]> ReadPodsAndRecordsAsync(ValkeyRun run) =>
        [
            await run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid} {..restartCount}"),
            CommitRegex()
                .Replace(
                    await run.KubectlAsync("get", "configmap", "valkey-carts-record", "orders-record", "-o", "jsonpath={.items[*].data}"),
                    ""
                ),
        ];

    /// <summary>A record names the commit and the blob of its manifest, which the comment changes.</summary>
    [GeneratedRegex(@"\b[0-9a-f]{40}\b")]
    private static partial Regex CommitRegex();
}
