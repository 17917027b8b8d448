using System.Globalization;

namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>Holds the configuration that one replica reports through its API.</summary>
/// <param name="Responses">The concatenated API responses.</param>
internal sealed record StormReplica(string Pod, string Server, string Responses)
{
    private const string NoResponse = "<no answer>";

    private static readonly string[] PrometheusPaths =
    [
        "-/ready",
        "api/v1/status/flags",
        "api/v1/status/config",
        "api/v1/rules?type=record",
    ];
    private static readonly string[] AlertmanagerPaths = ["-/ready", "debug/pprof/cmdline", "api/v2/status"];

    public static async Task<IReadOnlyList<StormReplica>> QueryAllAsync(PrometheusRun run, CancellationToken cancellationToken)
    {
        var pods = await run.KubectlAsync(
            ["get", "pods", "-o", "jsonpath={range .items[*]}{.metadata.name}={.status.podIP} {end}"],
            cancellationToken
        );
        var replicas = new List<StormReplica>();
        foreach (var pod in pods.Split(' ').Select(pod => pod.Split('=')).Where(pod => pod[0].Contains("-main-", StringComparison.Ordinal)))
        {
            var server = pod[0].Split('-')[0];
            var responses =
                pod[1].Length == 0 ? NoResponse : await run.ExecuteAsync(["sh", "-c", Script(server, pod[1])], cancellationToken);
            replicas.Add(new(pod[0], server, responses));
        }

        return replicas;
    }

    /// <summary>
    /// Lists the differences between the replicas and Git. Also reports replicas of the same server that run different versions of a file.
    /// </summary>
    public static IEnumerable<string> Differences(IReadOnlyList<StormReplica> replicas, IReadOnlyList<StormFile> files)
    {
        foreach (var server in files.GroupBy(file => file.Server))
        {
            var serving = replicas.Where(replica => replica.Server == server.Key && replica.IsServing).ToList();
            if (serving.Count != StormManifests.Replicas(server.Key))
            {
                yield return $"{serving.Count} replicas of {server.Key} serve";
                continue;
            }

            foreach (var replica in serving.Where(replica => replica.Responses.Contains("query_log_file", StringComparison.Ordinal)))
            {
                yield return $"{replica.Pod} runs a refused configuration";
            }

            foreach (var file in server)
            {
                var running = serving.Select(replica => replica.GetVersion(file)).ToList();
                if (running.Distinct().Count() > 1 || !file.Allowed(files).Contains(running[0]))
                {
                    yield return $"{file.Name} runs as {string.Join('/', running)}, git says {string.Join(" or ", file.Allowed(files))}";
                }
            }
        }
    }

    private bool IsServing => !Responses.Contains(NoResponse, StringComparison.Ordinal);

    public int GetVersion(StormFile file)
    {
        var pattern = file.IsServer
            ? """(?:"query\.max-concurrency":"|--web\.get-concurrency=)(\d+)"""
            : $"""(?:"test:{file.Name}","query":"vector\(|job_name: serviceMonitor/default/{file.Name}/0.*?sample_limit: """
                + $"""|- name: default/{file.Name}/web.*?max_alerts: )(\d+)""";
        return Regex.Match(Responses, pattern) is { Success: true } match
            ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)
            : StormFile.Absent;
    }

    private static string Script(string server, string address)
    {
        var (port, paths) = server == StormManifests.Prometheus ? (9090, PrometheusPaths) : (9093, AlertmanagerPaths);
        var urls = string.Join(' ', paths.Select(path => $"'http://{address}:{port}/{path}'"));
        return $"curl -sf --fail-early --max-time 10 {urls} || echo '{NoResponse}'";
    }
}
