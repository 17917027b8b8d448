using System.IO.Compression;
using GitOpsOperator.Operator.Outputs.Http;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Contains the checks that must pass regardless of the actions of team A or an outside contributor.</summary>
internal sealed partial class TenantWorld
{
    private const string ViewerOfA = "token-of-team-a";

    private int _round;

    /// <summary>Returns the manifest of an in-memory cluster, which converges without pods.</summary>
    public static string ToyCluster(string name, string @namespace, int nodes = 1) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: ToyCluster
            metadata: {name: {{name}}, namespace: {{@namespace}}}
            spec: {nodes: {{nodes}}}
            """;

    /// <summary>
    /// Checks that the operator still serves team B. The team pushes a commit, loses a node and a Service, and opens a pull request. Waits
    /// until the operator has handled each event.
    /// </summary>
    public async Task TeamBIsServedAsync()
    {
        var round = ++_round;
        var box = new ClusterKey("toy", TeamB, "ledger");
        await BeginsAsync(TeamB, "orders");

        Commit(TeamB, ("ledger.yaml", ToyCluster(box.Name, TeamB, round)));
        await Client.CoreV1.DeleteNamespacedServiceAsync("orders-client", TeamB, cancellationToken: Token);
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(Report(TeamB, box.Name, box.Domain) is { Phase: ClusterPhase.Converged } && _toys[box] == round),
            () => $"the second team's cluster converges: {Report(TeamB, box.Name, box.Domain)}"
        );

        // Open the pull request only after convergence. A review against the previous revision would also include the commit above.
        Propose(TeamB, round, fork: false, ($"proposed-{round}.yaml", ToyCluster($"proposed-{round}", TeamB)));
        _toys[box] = 0;
        await OperatorWorld.UntilAsync(() => Task.FromResult(_toys[box] == round), "the second team's cluster is healed");
        await OperatorWorld.UntilAsync(
            async () =>
                (await Client.CoreV1.ListNamespacedServiceAsync(TeamB, cancellationToken: Token)).Items.Any(service =>
                    service.Metadata.Name == "orders-client"
                ),
            () => $"the second team's Service is back: {Report(TeamB, "orders")}"
        );
        Assert.Contains("Safe: 1 step", await CommentAsync(round, TeamB), StringComparison.Ordinal);
        Assert.Null(OperatorWorld.State(_host).Repositories[TeamB].Report.Error);
    }

    /// <summary>Returns all the text that team A can read: its Secrets, ConfigMaps, Events and status branch, and the web UI.</summary>
    public async Task<string> ReadAsTeamAAsync()
    {
        var secrets = await Client.CoreV1.ListNamespacedSecretAsync(TeamA, cancellationToken: Token);
        var maps = await Client.CoreV1.ListNamespacedConfigMapAsync(TeamA, cancellationToken: Token);
        var events = await Client.CoreV1.ListNamespacedEventAsync(TeamA, cancellationToken: Token);
        using var page = new HttpClient { BaseAddress = _host.Services.GetRequiredService<HttpEndpoint>().Address };
        page.DefaultRequestHeaders.Authorization = new("Bearer", ViewerOfA);
        string[] texts =
        [
            .. secrets.Items.SelectMany(secret => secret.Data?.Values ?? []).Select(Unpack),
            KubernetesJson.Serialize(maps),
            KubernetesJson.Serialize(events),
            RepositoryA.Git(RepositoryA.Bare, "log", "--patch", "--glob=refs/heads/gitops-status/*"),
            await page.GetStringAsync(new Uri("/", UriKind.Relative), Token),
            await page.GetStringAsync(new Uri("/api/status", UriKind.Relative), Token),
        ];
        return string.Join('\n', texts);
    }

    private static string Unpack(byte[] value)
    {
        if (value is not [0x1f, 0x8b, ..])
        {
            return Encoding.UTF8.GetString(value);
        }

        using var reader = new StreamReader(new GZipStream(new MemoryStream(value), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }
}
