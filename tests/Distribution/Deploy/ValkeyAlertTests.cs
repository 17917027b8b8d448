using System.Diagnostics;

namespace GitOpsOperator.Distribution.Tests.Deploy;

/// <summary>Checks the Valkey alerts against the real exporter, which queries real servers as a restricted user.</summary>
[Tier(Tier.Test)]
public sealed partial class ValkeyAlertTests : IAsyncDisposable
{
    private const string ExporterUser =
        "exporter on >secret -@all +info +ping +select +client|setname +slowlog|get +slowlog|len +commandlog|len "
        + "+latency|latest +latency|histogram +command|info";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("valkey-alerts-");
    private readonly List<Process> _processes = [];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Exporter_serves_every_series_that_the_alerts_select_and_runs_no_forbidden_command()
    {
        var primary = await StartServerAsync("repl-diskless-sync-delay 0");
        var replica = await StartServerAsync($"replicaof 127.0.0.1 {primary}", "replica-announce-ip valkey-carts-1-0.shop.svc");
        await WaitForReplyAsync(primary, "state=online", "INFO", "replication");

        // Valkey reports the counter of an error only after the error has occurred.
        await SendAsync(primary, "CONFIG", "SET", "maxmemory", "1");
        Assert.StartsWith("OOM", await SendAsync(primary, "SET", "cart", "full"), StringComparison.Ordinal);

        string[] samples = [.. await ScrapeAsync(primary), .. await ScrapeAsync(replica)];

        var rules = await File.ReadAllLinesAsync(Checkout.File("deploy", "monitoring", "valkey-rules.yaml"), Token);
        var selectors = rules.Where(line => !line.TrimStart().StartsWith('#')).SelectMany(line => SelectorRegex().Matches(line)).ToList();
        Assert.NotEmpty(selectors);
        Assert.Empty(selectors.Where(selector => !samples.Any(sample => IsSelected(sample, selector))).Select(selector => selector.Value));
        Assert.Empty(await SendAsync(primary, "ACL", "LOG"));
        Assert.Empty(await SendAsync(replica, "ACL", "LOG"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folder.Delete(recursive: true);
    }

    /// <summary>Ignores the label <c>managed_by</c>, because the PodMonitor adds it.</summary>
    private static bool IsSelected(string sample, Match selector) =>
        sample.Split('{', ' ')[0] == selector.Groups["name"].Value
        && selector
            .Groups["labels"]
            .Value.Split(", ")
            .Where(label => !label.StartsWith("managed_by=", StringComparison.Ordinal))
            .All(label => sample.Contains(label, StringComparison.Ordinal));

    /// <returns>The server's port.</returns>
    private async Task<int> StartServerAsync(params string[] settings)
    {
        var port = LoopbackPorts.Free();
        var folder = _folder.CreateSubdirectory($"{port}").FullName;
        var file = Path.Combine(folder, "valkey.conf");
        await File.WriteAllLinesAsync(
            file,
            ["bind 127.0.0.1", $"port {port}", $"dir {folder}", "logfile valkey.log", $"user {ExporterUser}", .. settings],
            Token
        );
        _processes.Add(Process.Start(FindProgram("valkey-server", "valkey-server"), [file]));
        await WaitForReplyAsync(port, "PONG", "PING");
        return port;
    }

    private async Task<string[]> ScrapeAsync(int serverPort)
    {
        var address = $"127.0.0.1:{LoopbackPorts.Free()}";
        var exporter = new ProcessStartInfo(FindProgram("redis_exporter", "redis_exporter"))
        {
            RedirectStandardError = true,
            Environment =
            {
                ["REDIS_ADDR"] = $"redis://127.0.0.1:{serverPort}",
                ["REDIS_USER"] = "exporter",
                ["REDIS_PASSWORD"] = "secret",
                ["REDIS_EXPORTER_CONFIG_COMMAND"] = "-",
                ["REDIS_EXPORTER_DISABLE_SCRAPE_ENDPOINT"] = "true",
                ["REDIS_EXPORTER_WEB_LISTEN_ADDRESS"] = address,
            },
        };
        _processes.Add(Process.Start(exporter)!);

        using var client = new HttpClient();
        var metrics = "";
        await Eventually.SucceedsAsync(
            async () => metrics = await client.GetStringAsync(new Uri($"http://{address}/metrics"), Token),
            () => "the exporter is starting",
            Token
        );
        return metrics.Split('\n');
    }

    private static Task<string> WaitForReplyAsync(int port, string expected, params string[] command) =>
        Eventually.ReturnsAsync(
            () => SendAsync(port, command),
            reply => reply.Contains(expected, StringComparison.Ordinal),
            reply => reply,
            Token
        );

    private static async Task<string> SendAsync(int port, params string[] command)
    {
        var client = FindProgram("valkey-server", "valkey-cli");
        var (_, reply) = await Programs.RunAsync(client, ["-h", "127.0.0.1", "-p", $"{port}", .. command], "", Token);
        return reply.Trim();
    }

    private static string FindProgram(string product, string program)
    {
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, product)), $"{product} is missing. Run make binaries");
        return Path.Combine(Binaries.Folder, product, Binaries.FindLatest(product), program);
    }

    [GeneratedRegex(@"(?<name>redis_[a-z_]+)(\{(?<labels>[^}]*)\})?")]
    private static partial Regex SelectorRegex();
}
