namespace GitOpsOperator.Distribution.Tests.Architecture;

/// <summary>Searches the sources for calls and pods that could wait forever. <c>StepRunner</c> limits every step.</summary>
public sealed class TimeLimitTests
{
    private const string Limit =
        @"new (CancellationTokenSource|TimeLimit)\(\w|CancelAfter\(|\bTimeout = (?!Timeout\.)"
        + @"|new (BoundedCalls|StallLimitedStream|StoreHttpClients)\(|WallClockMargin";

    /// <summary>The files whose calls are limited by another file.</summary>
    private static readonly Dictionary<string, string> LimitedBy = new()
    {
        ["ForgeApi"] = "ForgeHttp",
        ["GitHttpClients"] = "GitNetwork",
        ["GitProgram"] = "GitNetwork",
        ["OfflineProcess"] = "ChildProcess",
        ["PublicNetwork"] = "ChartClient",
        ["RemoteServerOptions"] = "RemoteServer",
    };

    private static readonly ILookup<string, string> Sources = Directory
        .EnumerateFiles(Checkout.File("src"), "*.cs", SearchOption.AllDirectories)
        .ToLookup(path => Path.GetFileNameWithoutExtension(path), File.ReadAllText);

    [Fact]
    public void Every_client_and_child_process_has_a_time_limit() =>
        Assert.All(
            Find(
                @"new (HttpClient|SocketsHttpHandler|Kubernetes|Socket|TcpClient|Amazon\w+Config)\b|Timeout = Timeout\."
                    + @"|Process\.(Start|RunAsync)\("
            ),
            file => Assert.Contains(LimitedBy.GetValueOrDefault(file, file), Find(Limit))
        );

    [Fact]
    public void Only_the_shared_runner_starts_child_processes() =>
        Assert.Equal(["ChildProcess", "OfflineProcess"], Find(@"\bProcessStartInfo\b|\bProcess\.Start\(").Order());

    [Fact]
    public void Every_step_with_a_slow_etcd_call_has_a_longer_limit() =>
        Assert.All(Find(@"new EtcdWrite\.(Compact|Defragment)\("), file => Assert.Contains(file, Find("LongStepLimit")));

    [Fact]
    public void Every_tool_pod_is_observed_with_a_time_limit() =>
        Assert.Equal(ListPods(@"= RenderToolPod\(\s*desired,\s*names\.(\w+)"), ListPods(@"ObserveToolPodAsync\(\s*names\.(\w+)"));

    private static string[] Find(string pattern)
    {
        string[] files = [.. Sources.Where(file => file.Any(text => Regex.IsMatch(text, pattern))).Select(file => file.Key)];
        Assert.NotEmpty(files);
        return files;
    }

    private static HashSet<string> ListPods(string pattern) =>
        [
            .. Find(pattern)
                .SelectMany(file => Sources[file])
                .SelectMany(text => Regex.Matches(text, pattern))
                .Select(match => match.Groups[1].Value),
        ];
}
