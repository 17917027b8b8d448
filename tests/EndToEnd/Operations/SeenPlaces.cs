using System.Net;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>What a person sees of the cluster orders at one moment, at each place where people look.</summary>
internal sealed partial class SeenPlaces
{
    /// <summary>Where the operator has to serve its page for this.</summary>
    public const string Listen = "127.0.0.1:18080";

    private const string Health = "127.0.0.1:18081";

    private readonly Dictionary<string, string> _texts = [];

    private SeenPlaces() { }

    public string this[string place] => _texts[place];

    public static async Task<SeenPlaces> LookAsync(EtcdRun run, CancellationToken cancellationToken)
    {
        var places = new Dictionary<string, Func<Task<string>>>
        {
            ["status CLUSTER"] = () => run.AskOperatorAsync(["status", "etcd/orders"], cancellationToken),
            ["status"] = () => run.AskOperatorAsync(["status"], cancellationToken),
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
        var seen = new SeenPlaces();
        foreach (var (place, look) in places)
        {
            seen._texts[place] = OneLine().Replace(WebUtility.HtmlDecode(await AnswerAsync(look)), " ");
            TestContext.Current.TestOutputHelper?.WriteLine($"{place}: {seen._texts[place]}\n");
        }

        return seen;

        Task<string> GetAsync(string url) => run.InsideAsync(["curl", "-sS", $"http://{url}"], cancellationToken);
    }

    /// <summary>Asks again where the machine took longer than a command waits for the operator.</summary>
    private static async Task<string> AnswerAsync(Func<Task<string>> look)
    {
        while (true)
        {
            try
            {
                return await look();
            }
            catch (DemoFailedException late) when (late.Message.Contains("timed out after", StringComparison.Ordinal))
            {
                TestContext.Current.TestOutputHelper?.WriteLine(late.Message);
            }
        }
    }

    /// <summary>YAML and pages break lines where they like; of a page the text counts.</summary>
    [GeneratedRegex(@"(?:\s|</?[a-z][^<>]*>)+")]
    private static partial Regex OneLine();
}
