using System.Net;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Captures how each of the operator's outputs describes the cluster <c>orders</c> at one point in time.</summary>
internal sealed partial class StatusOutputs
{
    /// <summary>The address on which the operator must serve its web UI.</summary>
    public const string Listen = "127.0.0.1:18080";

    private const string Health = "127.0.0.1:18081";

    private readonly Dictionary<string, string> _texts = [];

    private StatusOutputs() { }

    public string this[string location] => _texts[location];

    public static async Task<StatusOutputs> LookAsync(EtcdRun run, CancellationToken cancellationToken)
    {
        var readers = new Dictionary<string, Func<Task<string>>>
        {
            ["status CLUSTER"] = () => run.QueryOperatorAsync(["status", "etcd/orders"], cancellationToken),
            ["status"] = () => run.QueryOperatorAsync(["status"], cancellationToken),
            ["explain"] = () => run.OperatorAsync(["explain", "etcd/orders"], cancellationToken),
            ["plan"] = async () => (await run.TryOperatorAsync(["plan"], cancellationToken)).Output,
            ["page"] = () => GetAsync($"{Listen}/clusters/etcd/default/orders"),
            ["page of all"] = () => GetAsync($"{Listen}/"),
            ["metrics"] = () => GetAsync($"{Listen}/metrics"),
            ["readyz"] = () => GetAsync($"{Health}/readyz"),
            ["kubectl get"] = () => run.KubectlAsync(["get", "etcdcluster", "orders", "-o", "yaml"], cancellationToken),
            ["kubectl describe"] = () => run.KubectlAsync(["describe", "etcdcluster", "orders"], cancellationToken),
            ["Events"] = () => run.KubectlAsync(["get", "events", "--field-selector", "involvedObject.name=orders"], cancellationToken),
            ["status branch"] = async () => await run.FileAsync(EtcdRun.StatusPath, cancellationToken) ?? "",
            ["status branch, all"] = async () => await run.FileAsync("status/README.md", cancellationToken) ?? "",
            ["drift"] = async () => await run.FileAsync("drift/default/orders.md", cancellationToken) ?? "",
            ["commits"] = async () => string.Join('\n', await run.SubjectsAsync(cancellationToken)),
        };
        var seen = new StatusOutputs();
        foreach (var (location, readOutput) in readers)
        {
            seen._texts[location] = OneLine().Replace(WebUtility.HtmlDecode(await ReadOutputAsync(readOutput)), " ");
            TestContext.Current.TestOutputHelper?.WriteLine($"{location}: {seen._texts[location]}\n");
        }

        return seen;

        Task<string> GetAsync(string url) => run.InsideAsync(["curl", "-sS", $"http://{url}"], cancellationToken);
    }

    /// <summary>Retries a command that timed out while waiting for the operator, which can happen on a busy machine.</summary>
    private static async Task<string> ReadOutputAsync(Func<Task<string>> readOutput)
    {
        while (true)
        {
            try
            {
                return await readOutput();
            }
            catch (DemoFailedException late) when (late.Message.Contains("timed out after", StringComparison.Ordinal))
            {
                TestContext.Current.TestOutputHelper?.WriteLine(late.Message);
            }
        }
    }

    /// <summary>Matches whitespace and HTML tags, so that line breaks and markup do not affect comparisons.</summary>
    [GeneratedRegex(@"(?:\s|</?[a-z][^<>]*>)+")]
    private static partial Regex OneLine();
}
