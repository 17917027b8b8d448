using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Requests;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// The operator that runs, asked by a command: what it says is what it has seen, decided and waits for, and nobody else knows that as well.
/// Its replica that is active is found by the Lease, and reached directly or through the API server.
/// </summary>
/// <param name="named">Namespace and id.</param>
/// <param name="server">Where it is asked; null to find it.</param>
internal sealed partial class RunningOperator(string named, Uri? server, string kubeconfig, string? context, TimeProvider time)
    : IDisposable
{
    /// <summary>Between two questions of a command that waits.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>The namespace and name of the Lease, if a configuration or the shards' common Lease gives them.</summary>
    private (string Namespace, string Name)? _leaseAt;

    private Kubernetes? _client;
    private OperatorConnection? _connection;

    /// <summary>Namespace and id, as it was named.</summary>
    public string Name => named;

    /// <summary>Whether it is found through Kubernetes. Otherwise its address was given, and the kubeconfig may be another's.</summary>
    public bool IsFoundByLease => server is null;

    /// <summary>How long each answer is waited for, the API server's as well.</summary>
    public TimeSpan AnswerTimeout { get; init; } = KubernetesAccess.Timeout;

    /// <summary>The id that its objects bear: shards of one operator have the same.</summary>
    /// <exception cref="CommandException">It was not named by namespace and id.</exception>
    public string Id => ShardEnding().Replace(Parts.Id, "");

    /// <summary>
    /// The Lease that its replicas share. An operator whose configuration gives the Lease a name of its own is also known by that name.
    /// </summary>
    public OperatorLease Lease =>
        field ??= _leaseAt is var (@namespace, name)
            ? new(named, @namespace, [name], () => Client, time)
            : new(named, Parts.Namespace, [$"gitops-operator-{Parts.Id}", Parts.Id], () => Client, time);

    private (string Namespace, string Id) Parts =>
        named.Split('/') is [{ Length: > 0 } @namespace, { Length: > 0 } id]
            ? (@namespace, id)
            : throw new CommandException($"--operator: '{named}' is not NAMESPACE/ID, such as gitops-operator-system/default");

    /// <summary>The one that a configuration is of.</summary>
    public static RunningOperator FromConfiguration(OperatorConfiguration configuration) =>
        new(
            (configuration.LeaderElection.Namespace is { Length: > 0 } said ? said : OperatorOptions.Namespace)
                + $"/{configuration.OperatorId}",
            configuration.LeaderElection.Enabled != true
            && !LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig)
            && configuration.Http.Endpoint is { Port: > 0 } endpoint
            && IPAddress.IsLoopback(endpoint.Address)
                ? new UriBuilder(Uri.UriSchemeHttp, endpoint.Address.ToString(), endpoint.Port).Uri
                : null,
            configuration.Kubeconfig,
            configuration.Context,
            TimeProvider.System
        )
        {
            _leaseAt = configuration.LeaderElection is { Name.Length: > 0 } own
                ? (own.Namespace.Length > 0 ? own.Namespace : OperatorOptions.Namespace, own.Name)
                : null,
        };

    /// <summary>The client for the cluster in which the operator runs.</summary>
    public Kubernetes Client => _client ??= new(KubernetesAccess.Configuration(kubeconfig, context));

    private OperatorConnection Connection =>
        _connection ??= new(
            named,
            server,
            () => Lease,
            () => KubernetesAccess.PodsOf(Client, kubeconfig, context, time),
            AnswerTimeout,
            time
        );

    /// <summary>Returns the ConfigMap through which the operator takes requests. An operator that answers names it itself.</summary>
    public OperatorConfigMap ConfigMapOf(OperatorStatusDto? status) =>
        status?.Operator?.ConfigMap?.Split('/') is [var @namespace, var name]
            ? new(Client, @namespace, name)
            : new(Client, Lease.Namespace, Lease.Name);

    /// <summary>Asks until it says what is waited for, also while it starts or another replica takes over.</summary>
    /// <param name="revision">A commit, of which each repository says whether it is followed; null for none.</param>
    /// <param name="whenUnanswered">Called each time there was no answer.</param>
    /// <returns>False where it has not said so in time.</returns>
    /// <exception cref="CommandException">When the time was over it did not answer.</exception>
    public Task<bool> WaitAsync(
        Func<OperatorStatusDto, bool> condition,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        string? revision = null,
        Action? whenUnanswered = null
    ) => RepeatAsync(async () => condition(await ReadAsync(cancellationToken, revision)), timeout, whenUnanswered, cancellationToken);

    /// <param name="ask">Returns whether it was the answer that is waited for.</param>
    private async Task<bool> RepeatAsync(
        Func<Task<bool>> ask,
        TimeSpan timeout,
        Action? whenUnanswered,
        CancellationToken cancellationToken
    )
    {
        using var limit = new CancellationTokenSource(timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var timer = new PeriodicTimer(Interval, time);
        while (true)
        {
            UnansweredException? unanswered = null;
            try
            {
                if (await ask())
                {
                    return true;
                }
            }
            catch (UnansweredException e)
            {
                unanswered = e;
                whenUnanswered?.Invoke();
            }

            try
            {
                await timer.WaitForNextTickAsync(either.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return unanswered is null ? false : throw unanswered;
            }
        }
    }

    /// <param name="revision">A commit, of which each repository says whether it is followed; null for none.</param>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public async Task<OperatorStatusDto> ReadAsync(CancellationToken cancellationToken, string? revision = null)
    {
        var path = revision is null
            ? ReportRoutes.Status
            : $"{ReportRoutes.Status}?{ReportRoutes.Revision}={Uri.EscapeDataString(revision)}";
        try
        {
            return JsonSerializer.Deserialize<OperatorStatusDto>(
                    await AskAsync(path, cancellationToken)
                        ?? throw new CommandException(
                            $"The operator at {Connection.Address} serves no status: it is older than this program, or http.page is "
                                + "false in its configuration"
                        ),
                    OperatorStatusDto.Json
                ) ?? throw new JsonException("it says nothing");
        }
        catch (JsonException e)
        {
            throw new CommandException($"What answers at {Connection.Address} is no operator of this kind: {e.Message}");
        }
    }

    /// <summary>Why a cluster is where it is, in the operator's words; null where it has not looked, or could not.</summary>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public Task<string?> ExplainAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        AskAsync(AnswerRoutes.PathOf(cluster, AnswerRoutes.Explanation), cancellationToken);

    /// <summary>What it plans by, as YAML; null where it is older than that question.</summary>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public Task<string?> ReadSettingsAsync(CancellationToken cancellationToken) => AskAsync(AnswerRoutes.Settings, cancellationToken);

    /// <summary>Returns what <c>plan</c> or <c>diff</c> prints of a cluster. Null if it has not looked, or is too old to say it.</summary>
    /// <param name="question"><see cref="AnswerRoutes.Plan"/> or <see cref="AnswerRoutes.Drift"/>.</param>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public async Task<CommandAnswer?> AskAsync(ClusterKey cluster, string question, CancellationToken cancellationToken) =>
        await AskAsync(AnswerRoutes.PathOf(cluster, question), cancellationToken) is { } answer
            ? JsonSerializer.Deserialize<CommandAnswer>(answer, OperatorStatusDto.Json)
            : null;

    /// <summary>The operators that share the work under this name: the shards, where there are some, else this one.</summary>
    /// <exception cref="CommandException">It has never run, or its Lease may not be read.</exception>
    public async Task<IReadOnlyList<(Shard Shard, RunningOperator Operator)>> FindShardsAsync(CancellationToken cancellationToken)
    {
        if (server is not null)
        {
            return [(Shard.Whole, this)];
        }

        await ApiServerProbe.AskAsync(Client, AnswerTimeout, time, cancellationToken);
        var lease = await Lease.ReadAsync(cancellationToken);
        return [.. Shard.HoldingLease(lease.Spec?.HolderIdentity).Select(shard => (shard, shard.IsWhole ? this : FindShard(shard)))];
    }

    /// <summary>Returns one of the operators that hold this Lease together. Its own Lease is named after the common one.</summary>
    private RunningOperator FindShard(Shard shard) =>
        new(shard.InstanceOf(named), null, kubeconfig, context, time)
        {
            AnswerTimeout = AnswerTimeout,
            _leaseAt = (Lease.Namespace, shard.InstanceOf(Lease.Name)),
        };

    /// <summary>Has the operator poll its repositories now, so that it knows what was pushed a moment ago.</summary>
    /// <returns>False where it could not within a few seconds, or is older than that question.</returns>
    /// <exception cref="CommandException">It does not answer; the message says what is known of it.</exception>
    public async Task<bool> PollAsync(CancellationToken cancellationToken) =>
        await AskForPollAsync(waited: TimeSpan.Zero, cancellationToken) == HttpStatusCode.OK;

    /// <summary>Has the operator poll its repositories now, and waits until it has, however slow the git server is.</summary>
    /// <param name="whenUnfinished">Called each time it has not.</param>
    /// <returns>False where it has not in time. An operator that is older than that question is not waited for.</returns>
    /// <exception cref="CommandException">When the time was over it did not answer.</exception>
    public Task<bool> WaitForPollAsync(TimeSpan timeout, Action whenUnfinished, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        return RepeatAsync(IsPolledAsync, timeout, whenUnfinished, cancellationToken);

        async Task<bool> IsPolledAsync()
        {
            if (await AskForPollAsync(time.GetElapsedTime(began), cancellationToken) != HttpStatusCode.Accepted)
            {
                return true;
            }

            whenUnfinished();
            return false;
        }
    }

    /// <param name="waited">Time since it was asked first.</param>
    private Task<HttpStatusCode> AskForPollAsync(TimeSpan waited, CancellationToken cancellationToken) =>
        Connection.SendAsync(
            HttpMethod.Post,
            string.Create(CultureInfo.InvariantCulture, $"{PollRoutes.Poll}?{PollRoutes.Waited}={(long)waited.TotalMilliseconds}"),
            (answer, _) => Task.FromResult(answer.StatusCode),
            cancellationToken
        );

    /// <returns>Null where it has nothing of this path.</returns>
    private Task<string?> AskAsync(string path, CancellationToken cancellationToken) =>
        Connection.SendAsync(
            HttpMethod.Get,
            path,
            async (answer, token) =>
                answer.StatusCode == HttpStatusCode.NotFound
                    ? null
                    : await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(token),
            cancellationToken
        );

    public void Dispose()
    {
        _connection?.Dispose();
        _client?.Dispose();
    }

    /// <summary>Those of all of its replicas.</summary>
    /// <exception cref="CommandException">It runs in none, or they may not be seen.</exception>
    public async Task<IReadOnlyList<V1Pod>> PodsAsync(CancellationToken cancellationToken)
    {
        var (lease, holder) = await Lease.ReadLeaseAndHolderAsync(cancellationToken);
        var @namespace = LeaseCalls.GetPodNamespace(lease);
        var pods = await KubernetesQuestion.AskAsync(
            $"list pods of {named}",
            () => Client.CoreV1.ListNamespacedPodAsync(@namespace, cancellationToken: cancellationToken)
        );
        if (pods.Items.FirstOrDefault(pod => pod.Metadata.Name == OperatorConnection.PodOf(holder)) is not { } active)
        {
            throw new CommandException($"The operator {named} ({holder}) runs in no pod of {@namespace}: its log is where it was started");
        }

        var controller = active.GetController()?.Uid;
        return [.. pods.Items.Where(pod => pod == active || (controller is not null && pod.GetController()?.Uid == controller))];
    }

    [GeneratedRegex(@"-shard-\d+$")]
    private static partial Regex ShardEnding();
}
