using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Reconcile.Commands;
using Microsoft.Extensions.DependencyInjection;

namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>Installs and runs the CLI as a user without a source checkout would.</summary>
/// <param name="packages">The output folder of <c>scripts/command-line.sh</c>.</param>
internal sealed class InstalledCommandLine(string packages) : IDisposable
{
    /// <summary>Architecture names, keyed by the e_machine field of the ELF header.</summary>
    private static readonly Dictionary<int, string> Architectures = new() { [62] = "amd64", [183] = "arm64" };

    /// <summary>Architecture names, keyed by the cputype field of the Mach-O header.</summary>
    private static readonly Dictionary<int, string> MacArchitectures = new() { [0x01000007] = "amd64", [0x0100000C] = "arm64" };

    private readonly DirectoryInfo _elsewhere = Directory.CreateTempSubdirectory("elsewhere-");

    public static string OwnArchitecture => $"{RuntimeInformation.OSArchitecture}" == "Arm64" ? "arm64" : "amd64";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Installs the .NET tool and the kubectl plugin, and runs the main commands with both.</summary>
    public async Task AssertWorksAsync()
    {
        await SucceedsAsync("dotnet", "tool", "install", "gitops-operator", "--tool-path", _elsewhere.FullName, "--source", packages);
        var tool = Path.Combine(_elsewhere.FullName, "gitops-operator");
        var plugin = File.CreateSymbolicLink(
            Path.Combine(_elsewhere.FullName, "kubectl-gitops"),
            await UnpackAsync($"linux/{OwnArchitecture}")
        );

        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
            configuration.Modules.Select(module => module.Options?.Values).OfType<EtcdManagement>().Single().Tls = true
        );
        await OperatorWorld.UntilReadyAsync(host);
        string[] reach = ["--server", $"{host.Services.GetRequiredService<HttpEndpoint>().Address}", "--kubeconfig", world.Kubeconfig];
        var document = world.Write("stock.yaml", await SucceedsAsync(tool, "init", "etcd/stock"));
        foreach (var program in (string[])[tool, plugin.FullName])
        {
            Assert.Contains("1 cluster in 1 file: 0 errors", await SucceedsAsync(program, "validate", document), StringComparison.Ordinal);
            Assert.Contains("etcd/orders", await SucceedsAsync(program, ["status", .. reach]), StringComparison.Ordinal);
            var (code, plan) = await Programs.RunAsync(program, ["plan", document, .. reach], "", Token);
            Assert.True(code == 1 && plan.Contains("start stock-0 as the seed", StringComparison.Ordinal), $"{program}: {code} {plan}");
        }

        await Task.WhenAll(AssertSyncWorksAsync(tool), AssertSyncWorksAsync(plugin.FullName));
    }

    /// <summary>
    /// Asserts that an archive contains the program, the .NET runtime and libgit2 with their licenses, and that all native code is for the
    /// given platform.
    /// </summary>
    /// <param name="target">A platform such as <c>darwin/arm64</c>.</param>
    public async Task AssertBuiltForAsync(string target)
    {
        var folder = Path.GetDirectoryName(await UnpackAsync(target))!;
        var licenses = Directory.GetFiles(Path.Combine(folder, "licenses"), "*.txt", SearchOption.AllDirectories);
        Assert.Contains(licenses, path => path.EndsWith("/libgit2.license.txt", StringComparison.Ordinal));
        Assert.Contains(licenses, path => path.Contains("/Microsoft.NETCore.App.Runtime.", StringComparison.Ordinal));

        var native = Directory
            .EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(path => (Name: Path.GetFileName(path), Platform: ReadPlatform(path)))
            .Where(file => file.Platform is not null)
            .ToList();

        TestContext.Current.TestOutputHelper?.WriteLine(string.Join(", ", native));
        Assert.All(native, file => Assert.Equal((file.Name, target), file));
        foreach (var name in (string[])["kubectl-gitops", "libcoreclr", "libgit2"])
        {
            Assert.Contains(native, file => file.Name.StartsWith(name, StringComparison.Ordinal));
        }
    }

    public void Dispose() => _elsewhere.Delete(recursive: true);

    /// <summary>
    /// Only <c>sync</c> loads libgit2 and starts Git. The API server has no nodes, so the cluster is still starting when the command exits.
    /// </summary>
    private static async Task AssertSyncWorksAsync(string program)
    {
        await using var world = await OperatorWorld.StartAsync();
        var configuration = world.Write(
            "config.yaml",
            $$"""
            repositories: [{name: platform, url: "file://{{world.RepositoryUrl}}"}]
            stateDirectory: {{world.Folder}}/state
            """
        );

        var (code, text) = await Programs.RunAsync(
            "env",
            ["--chdir", world.Folder, program, "sync", "--config", configuration, "--kubeconfig", world.Kubeconfig, "--timeout", "20"],
            "",
            Token
        );

        Assert.True(code == (int)ExitCode.Progressing, $"{program}: {code} {text}");
        Assert.Contains("orders-0", world.StatusFile("status/default/orders.yaml"), StringComparison.Ordinal);
    }

    /// <summary>Verifies and unpacks the archive that the plugin manifest lists, as Krew would.</summary>
    /// <returns>The path of the program.</returns>
    private async Task<string> UnpackAsync(string target)
    {
        var manifest = Manifests.Parse(await File.ReadAllTextAsync(Path.Combine(packages, "gitops.yaml"), Token))!["spec"]!;
        var platform = manifest["platforms"]!
            .AsArray()
            .Single(entry => entry!["selector"]!["matchLabels"] is { } labels && $"{labels["os"]}/{labels["arch"]}" == target)!;
        var archive = new Uri($"{platform["uri"]}").LocalPath;
        Assert.Equal($"{platform["sha256"]}", Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(archive, Token))));
        var folder = _elsewhere.CreateSubdirectory(target).FullName;
        await SucceedsAsync("tar", "xzf", archive, "-C", folder);
        return Path.Combine(folder, $"{platform["bin"]}");
    }

    /// <returns>The file's platform, or null if the file is neither an ELF nor a Mach-O binary.</returns>
    private static string? ReadPlatform(string path)
    {
        using var file = File.OpenRead(path);
        Span<byte> header = stackalloc byte[20];
        file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false);
        if (BinaryPrimitives.ReadUInt32LittleEndian(header) == 0xFEEDFACF)
        {
            return "darwin/" + MacArchitectures.GetValueOrDefault(BinaryPrimitives.ReadInt32LittleEndian(header[4..]), "another one");
        }

        return header.StartsWith("\u007FELF"u8)
            ? "linux/" + Architectures.GetValueOrDefault(BinaryPrimitives.ReadUInt16LittleEndian(header[18..]), "another one")
            : null;
    }

    private static async Task<string> SucceedsAsync(string program, params string[] arguments)
    {
        var (code, text) = await Programs.RunAsync(program, arguments, "", Token);
        Assert.True(code == 0, $"{program} {string.Join(' ', arguments)}: {code}: {text}");
        return text;
    }
}
