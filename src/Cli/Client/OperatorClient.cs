using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Requests;

namespace GitOpsOperator.Cli.Client;

/// <summary>
/// A client that queries the running operator for its observations and decisions. The client reads the leader election Lease to find the
/// active replica. It then connects to that replica directly or through the API server.
/// </summary>
/// <remarks>If the operator does not respond, each query throws a <c>CommandException</c> with its last known state.</remarks>
/// <param name="operatorName">The operator's name, in the form <c>NAMESPACE/ID</c>.</param>
/// <param name="server">The operator's URL, or null to discover the URL from the Lease.</param>
internal sealed partial class OperatorClient(string operatorName, Uri? server, string kubeconfig, string? context, TimeProvider time)
    : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private Kubernetes? _client;
    private OperatorConnection? _connection;

    /// <summary>
    /// The namespace and name of the operator's Lease, or null if they must be derived from the operator's name. The value comes from a
    /// configuration file or is derived from the Lease that all shards share.
    /// </summary>
    public (string Namespace, string Name)? LeaseKey { get; init; }

    /// <summary>The operator's name as the user specified it, in the form <c>NAMESPACE/ID</c>.</summary>
    public string Name => operatorName;

    /// <summary>
    /// True if the operator is discovered through its Lease. False if the user specified the operator's URL. With a URL, the operator may
    /// run in a different Kubernetes cluster than the one in the kubeconfig.
    /// </summary>
    public bool IsFoundByLease => server is null;

    public TimeSpan ResponseTimeout { get; init; } = KubernetesAccess.Timeout;

    /// <summary>
    /// The operator ID, which is used to label the Kubernetes objects that the operator manages. All shards of an operator have the same
    /// ID.
    /// </summary>
    /// <exception cref="CommandException">The operator's name is not in the form <c>NAMESPACE/ID</c>.</exception>
    public string Id => ShardSuffixRegex().Replace(ParsedName.Id, "");

    /// <summary>
    /// The Lease that the operator's replicas share. If the Lease has a custom name, users can specify that name instead of the operator
    /// ID.
    /// </summary>
    public OperatorLease Lease =>
        field ??= LeaseKey is var (@namespace, name)
            ? new(this, @namespace, [name], time)
            : new(this, ParsedName.Namespace, [$"gitops-operator-{ParsedName.Id}", ParsedName.Id], time);

    private (string Namespace, string Id) ParsedName =>
        operatorName.Split('/') is [{ Length: > 0 } @namespace, { Length: > 0 } id]
            ? (@namespace, id)
            : throw new CommandException(
                $"--operator: invalid value '{operatorName}'. Use NAMESPACE/ID, such as gitops-operator-system/default"
            );

    public static OperatorClient FromConfiguration(OperatorConfiguration configuration)
    {
        var election = configuration.LeaderElection;
        var @namespace = election.Namespace.Length > 0 ? election.Namespace : OperatorConnectionOptions.Namespace;
        var hasLease = election.Enabled is true || LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig);
        var serverUrl = hasLease ? null : FindLoopbackUrl(configuration);
        return new(
            $"{@namespace}/{configuration.OperatorId}",
            serverUrl,
            configuration.Kubeconfig,
            configuration.Context,
            TimeProvider.System
        )
        {
            LeaseKey = election.Name.Length > 0 ? (@namespace, election.Name) : null,
        };
    }

    private static Uri? FindLoopbackUrl(OperatorConfiguration configuration)
    {
        if (configuration.Http.Endpoint is { Port: > 0 } endpoint && IPAddress.IsLoopback(endpoint.Address))
        {
            return new UriBuilder(Uri.UriSchemeHttp, endpoint.Address.ToString(), endpoint.Port).Uri;
        }

        return null;
    }

    public Kubernetes KubernetesClient => _client ??= new(KubernetesConfiguration);

    public ApiReader ApiReader => new(KubernetesClient, KubernetesConfiguration.TlsServerName, new(time));

    private KubernetesClientConfiguration KubernetesConfiguration => field ??= KubernetesAccess.LoadConfiguration(kubeconfig, context);

    private OperatorConnection Connection =>
        _connection ??= new(this, server, () => KubernetesAccess.CreatePodConnections(KubernetesClient, kubeconfig, context, time), time);

    /// <summary>
    /// Returns the ConfigMap through which the operator receives requests. The ConfigMap's name is taken from the operator's status. If the
    /// status is unavailable, the ConfigMap is assumed to have the same name as the Lease.
    /// </summary>
    public OperatorConfigMap GetConfigMap(OperatorStatusDto? status) =>
        status?.Operator?.ConfigMap?.Split('/') is [var @namespace, var name]
            ? new(KubernetesClient, @namespace, name)
            : new(KubernetesClient, Lease.Namespace, Lease.Name);

    /// <summary>
    /// Polls the operator's status until a condition is met. Polling continues while the operator starts or another replica takes over.
    /// </summary>
    /// <param name="revision">
    /// An optional commit ID. If the ID is set, the status shows whether each repository has applied that commit or a descendant.
    /// </param>
    /// <returns>Whether the condition was met before the timeout, and the last status.</returns>
    /// <exception cref="CommandException">The operator was unresponsive when the timeout expired.</exception>
    public async Task<StatusWaitResult> WaitForStatusAsync(
        Func<OperatorStatusDto, bool> condition,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        string? revision = null,
        Action<string>? onUnresponsive = null
    )
    {
        OperatorStatusDto? lastStatus = null;
        async Task<bool> ReadAndTestStatusAsync()
        {
            lastStatus = await ReadStatusAsync(cancellationToken, revision);
            return condition(lastStatus);
        }

        var isMet = await RetryUntilAsync(ReadAndTestStatusAsync, timeout, onUnresponsive, cancellationToken);
        return new(isMet, lastStatus!);
    }

    /// <param name="checkCondition">Sends one request and returns true if the wait is over.</param>
    private async Task<bool> RetryUntilAsync(
        Func<Task<bool>> checkCondition,
        TimeSpan timeout,
        Action<string>? onUnresponsive,
        CancellationToken cancellationToken
    )
    {
        var startedAt = time.GetTimestamp();
        using var timer = new PeriodicTimer(RetryInterval, time);
        while (true)
        {
            try
            {
                var isMet = await checkCondition();
                if (isMet || time.GetElapsedTime(startedAt) >= timeout)
                {
                    return isMet;
                }
            }
            catch (OperatorUnresponsiveException exception) when (time.GetElapsedTime(startedAt) < timeout)
            {
                onUnresponsive?.Invoke(exception.Message);
            }

            await timer.WaitForNextTickAsync(cancellationToken);
        }
    }

    /// <param name="revision">
    /// An optional commit ID. If the ID is set, the status shows whether each repository has applied that commit or a descendant.
    /// </param>
    public async Task<OperatorStatusDto> ReadStatusAsync(CancellationToken cancellationToken, string? revision = null)
    {
        var path = revision is null
            ? ReportRoutes.Status
            : $"{ReportRoutes.Status}?{ReportRoutes.Revision}={Uri.EscapeDataString(revision)}";
        var response = await GetRequiredBodyAsync(path, cancellationToken);
        try
        {
            var status = JsonSerializer.Deserialize<OperatorStatusDto>(response, OperatorStatusDto.Json)
                ?? throw new JsonException("the response is empty");
            return status.Operator is { Protocol: not ReportRoutes.Protocol }
                ? throw new CommandException($"Cannot query the operator at {Connection.Address}: {CommandRoutes.ReleaseMismatch}")
                : status;
        }
        catch (JsonException exception)
        {
            throw new CommandException($"The server at {Connection.Address} did not return a valid operator status: {exception.Message}");
        }
    }

    /// <summary>
    /// Returns the operator's explanation of a cluster's state, or null if the operator has not observed the cluster successfully.
    /// </summary>
    public Task<string?> ExplainAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        GetBodyIfFoundAsync(CommandRoutes.GetPath(cluster, CommandRoutes.Explanation), cancellationToken);

    /// <summary>Returns the operator settings that affect plans, as YAML.</summary>
    public Task<string> ReadSettingsAsync(CancellationToken cancellationToken) =>
        GetRequiredBodyAsync(CommandRoutes.Settings, cancellationToken);

    /// <summary>Returns the <c>plan</c> or <c>diff</c> output for a cluster, or null if the operator has not observed it.</summary>
    /// <param name="query"><see cref="CommandRoutes.Plan"/> or <see cref="CommandRoutes.Drift"/>.</param>
    public async Task<CommandResponse?> QueryAsync(ClusterKey cluster, string query, bool isVerbose, CancellationToken cancellationToken)
    {
        var queryString = isVerbose ? "?verbose=true" : "";
        var response = await GetBodyIfFoundAsync(CommandRoutes.GetPath(cluster, query) + queryString, cancellationToken);
        return response is null ? null : JsonSerializer.Deserialize<CommandResponse>(response, OperatorStatusDto.Json);
    }

    /// <summary>Makes the operator observe the selected clusters now, and waits a few seconds for their reports.</summary>
    /// <returns>The clusters whose reports are still older than this call, or null for a standby.</returns>
    public async Task<string[]?> RefreshAsync(ClusterKey? cluster, string? namespaceName, CancellationToken cancellationToken)
    {
        var (parameter, value) = cluster is null ? ("namespace", namespaceName) : ("cluster", $"{cluster}");
        var queryString = value is null ? "" : $"?{parameter}={Uri.EscapeDataString(value)}";
        var response = await GetBodyIfFoundAsync(CommandRoutes.Refresh + queryString, cancellationToken);
        return response is null ? null : JsonSerializer.Deserialize<string[]>(response, OperatorStatusDto.Json);
    }

    /// <summary>Returns a client for each shard. For an unsharded operator, returns only this client.</summary>
    /// <exception cref="CommandException">The operator has never run, or the user lacks permission to read its Lease.</exception>
    public async Task<IReadOnlyList<ShardClient>> FindShardsAsync(CancellationToken cancellationToken)
    {
        if (server is not null)
        {
            return [new(Shard.Unsharded, this)];
        }

        await ApiServerProbe.GetVersionAsync(KubernetesClient, ResponseTimeout, time, cancellationToken);
        var lease = await Lease.ReadAsync(cancellationToken);
        var shardClients = new List<ShardClient>();
        foreach (var shard in Shard.ListFromHolder(lease.Spec?.HolderIdentity))
        {
            var client = shard.IsUnsharded ? this : CreateShardClient(shard);
            shardClients.Add(new(shard, client));
        }

        return shardClients;
    }

    private OperatorClient CreateShardClient(Shard shard) =>
        new(shard.GetInstanceName(operatorName), server: null, kubeconfig, context, time)
        {
            ResponseTimeout = ResponseTimeout,
            LeaseKey = (Lease.Namespace, shard.GetInstanceName(Lease.Name)),
        };

    /// <summary>Requests an immediate poll of all repositories, so that the operator sees a commit that was just pushed.</summary>
    /// <returns>False if the poll did not finish within a few seconds, or if the replica is on standby.</returns>
    public async Task<bool> TryPollRepositoriesAsync(CancellationToken cancellationToken) =>
        await RequestPollAsync(waited: TimeSpan.Zero, cancellationToken) == HttpStatusCode.OK;

    /// <summary>Requests an immediate poll of all repositories and waits for the poll to finish, even if the Git server is slow.</summary>
    /// <param name="onPending">A callback that runs each time the operator reports that the poll is still in progress.</param>
    /// <returns>False if the poll did not finish before the timeout.</returns>
    /// <exception cref="CommandException">The operator was unresponsive when the timeout expired.</exception>
    public Task<bool> WaitForPollAsync(TimeSpan timeout, Action onPending, CancellationToken cancellationToken)
    {
        var startedAt = time.GetTimestamp();
        async Task<bool> TryCompletePollAsync()
        {
            var statusCode = await RequestPollAsync(time.GetElapsedTime(startedAt), cancellationToken);
            var isPending = statusCode == HttpStatusCode.Accepted;
            if (isPending)
            {
                onPending();
            }

            return !isPending;
        }

        return RetryUntilAsync(TryCompletePollAsync, timeout, onUnresponsive: _ => onPending(), cancellationToken);
    }

    /// <param name="waited">The time that has elapsed since the command first requested the poll.</param>
    private async Task<HttpStatusCode> RequestPollAsync(TimeSpan waited, CancellationToken cancellationToken)
    {
        var path = string.Create(
            CultureInfo.InvariantCulture,
            $"{PollRoutes.Poll}?{PollRoutes.WaitedParameter}={(long)waited.TotalMilliseconds}"
        );
        return (await Connection.SendAsync(HttpMethod.Post, path, cancellationToken)).Code;
    }

    private async Task<string> GetRequiredBodyAsync(string path, CancellationToken cancellationToken) =>
        await GetBodyIfFoundAsync(path, cancellationToken)
        ?? throw new CommandException(
            $"Cannot query the operator at {Connection.Address}: either http.page is false in its configuration, or "
                + CommandRoutes.ReleaseMismatch
        );

    /// <returns>The response body, or null if the operator returns 404.</returns>
    private async Task<string?> GetBodyIfFoundAsync(string path, CancellationToken cancellationToken)
    {
        var (code, body) = await Connection.SendAsync(HttpMethod.Get, path, cancellationToken);
        return code == HttpStatusCode.NotFound ? null : body;
    }

    public void Dispose()
    {
        _connection?.Dispose();
        _client?.Dispose();
    }

    [GeneratedRegex(@"-shard-\d+$")]
    private static partial Regex ShardSuffixRegex();
}

/// <param name="IsMet">True if the condition was met before the timeout.</param>
internal sealed record StatusWaitResult(bool IsMet, OperatorStatusDto LastStatus);

internal sealed record ShardClient(Shard Shard, OperatorClient Operator);
