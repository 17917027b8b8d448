using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Modules;

namespace GitOpsOperator.Domains.Valkey.Access;

/// <summary>Connects to the servers of one cluster and reads their state.</summary>
internal sealed class ServerQueries(DomainServices services, KubernetesView view, ValkeyNames names)
{
    public const string Fence = "min-replicas-to-write";

    private const string AnnouncedHost = "replica-announce-ip";

    private TimeSpan Deadline => services.Connections is null ? TimeSpan.FromSeconds(2) : PodConnections.Deadline;

    public ClusterSecrets Secrets { get; } = new(services, view, names);

    /// <summary>Connects to the pod's IP address, because DNS caches keep the address of a replaced pod for up to 30 seconds.</summary>
    public Task<ServerConnection> ConnectAsync(MemberLive member, CancellationToken cancellationToken)
    {
        var host = member.Pod?.Address ?? throw new IOException("the pod has no IP address");
        services.Connections?.AddHost(host, new(names.Cluster.Namespace, names.GetPod(member.Index)));
        ServerAddress address =
            member.Pod.Tls == TlsMode.Required ? new(host, ValkeyNames.TlsPort, Secrets.TrustBundle) : new(host, ValkeyNames.Port);
        return RunWithDeadlineAsync(
            token => ServerConnection.OpenAsync(services.Connections, address, ValkeyNames.InternalUser, Secrets.InternalPassword, token),
            cancellationToken
        );
    }

    public Task<(ServerState? State, IOException? Error)> QueryMemberAsync(
        MemberLive member,
        ImportSource? import,
        CancellationToken cancellationToken
    ) =>
        QueryAsync(
            async token =>
            {
                using var connection = await ConnectAsync(member, token);
                string[] query = ["CONFIG", "GET", AnnouncedHost, Fence, .. ServerSettings.Names, .. PodDeterminedSettings.Names];
                var config = (await connection.SendAsync(query, token))
                    .ToDictionary()
                    .ToDictionary(entry => entry.Key, entry => $"{entry.Value}");
                if (config.GetValueOrDefault(AnnouncedHost) != names.GetHost(member.Index))
                {
                    throw new IOException("another member responds at the pod's IP address");
                }

                var state = (await connection.ReadInfoAsync(token)).ToState(names, member.Index, import);
                var clients = state.IsPrimary ? "" : $"{await connection.SendAsync(["CLIENT", "LIST"], token)}";
                var users = new ServerUsers((string[])(await connection.SendAsync(["ACL", "LIST"], token))!);
                var settings = new PodDeterminedSettings(member.Pod!, config);
                return state with
                {
                    Users = users,
                    IsFenced = config[Fence] != "0",
                    RequiresSeveralReplicas = config[Fence] is not ("0" or "1"),
                    Settings = settings.ReadOtherSettings(),
                    Edits = settings.ListEdits(state, Secrets.InternalPassword),
                    HasStrandedClients = clients.Split('\n').Any(client => IsApplication(client.Split(' '), users)),
                };
            },
            cancellationToken
        );

    public Task<(ServerState? State, IOException? Error)> QuerySourceAsync(ImportSource source, CancellationToken cancellationToken) =>
        QueryAsync(
            async token =>
            {
                // The member resolves a short name in the cluster's namespace, which may not be the operator's.
                var host = source.Host.Contains('.', StringComparison.Ordinal)
                    ? source.Host
                    : $"{source.Host}.{names.Cluster.Namespace}.svc";
                var password = await Secrets.ReadPasswordAsync(source.PasswordSecret, token);
                using var connection = await ServerConnection.OpenAsync(
                    services.Connections,
                    new(host, source.Port),
                    user: null,
                    password,
                    token
                );
                return (await connection.ReadInfoAsync(token)).ToState(names, ServerState.ImportedServer, import: null);
            },
            cancellationToken
        );

    /// <summary>A connection belongs to the default user until it has authenticated, so new connections are ignored.</summary>
    private static bool IsApplication(string[] fields, ServerUsers users) =>
        !fields.Contains("age=0") && users.Applications.Any(user => fields.Contains($"user={user}"));

    private async Task<(ServerState? State, IOException? Error)> QueryAsync(
        Func<CancellationToken, Task<ServerState>> queryAsync,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await RunWithDeadlineAsync(queryAsync, cancellationToken), null);
        }
        catch (IOException error)
        {
            return (null, error);
        }
    }

    private async Task<T> RunWithDeadlineAsync<T>(Func<CancellationToken, Task<T>> runAsync, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Deadline, services.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await runAsync(linked.Token);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException("the server does not respond", error);
        }
    }
}
