using System.Text;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Connecting;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.References;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Access;

/// <summary>Connects to the servers of one cluster and reads their state.</summary>
internal sealed class ServerQueries(DomainServices services, KubernetesView view, ValkeyNames names)
{
    public const string Fence = "min-replicas-to-write";

    private const string AnnouncedHost = "replica-announce-ip";

    private TimeSpan Deadline => services.Connections is null ? TimeSpan.FromSeconds(2) : PodConnections.Deadline;

    private SecretReader Secrets => new(services.Kubernetes, "gitops-operator-valkey");

    public string InternalPassword => ReadGeneratedKey(ValkeyNames.InternalPasswordKey);

    /// <summary>Connects to the pod's IP address, because DNS caches keep the address of a replaced pod for up to 30 seconds.</summary>
    public Task<ServerConnection> ConnectAsync(MemberLive member, CancellationToken cancellationToken)
    {
        var address = member.Pod?.Address ?? throw new IOException("the pod has no IP address");
        services.Connections?.AddHost(address, new(names.Cluster.Namespace, names.GetPod(member.Index)));
        return RunWithDeadlineAsync(
            token =>
                ServerConnection.OpenAsync(
                    services.Connections,
                    new(address, ValkeyNames.Port),
                    ValkeyNames.InternalUser,
                    InternalPassword,
                    token
                ),
            cancellationToken
        );
    }

    public Task<(ServerState? State, string? Error)> QueryMemberAsync(
        MemberLive member,
        ImportSource? import,
        CancellationToken cancellationToken
    ) =>
        QueryAsync(
            async token =>
            {
                using var connection = await ConnectAsync(member, token);
                var config = (
                    await connection.SendAsync(["CONFIG", "GET", AnnouncedHost, Fence, .. ServerSettings.Names], token)
                ).ToDictionary();
                if ($"{config.GetValueOrDefault(AnnouncedHost)}" != names.GetHost(member.Index))
                {
                    throw new IOException("another member responds at the pod's IP address");
                }

                var state = (await connection.ReadInfoAsync(token)).ToState(names, member.Index, import);
                var clients = state.IsPrimary ? "" : $"{await connection.SendAsync(["CLIENT", "LIST", "USER", "default"], token)}";
                var user = (await connection.SendAsync(["ACL", "GETUSER", "default"], token)).ToDictionary();
                return state with
                {
                    PasswordHashes = new((string[])user["passwords"]!),
                    IsFenced = $"{config.GetValueOrDefault(Fence)}" != "0",
                    RequiresSeveralReplicas = $"{config.GetValueOrDefault(Fence)}" is not ("0" or "1"),
                    Settings = ServerSettings.Create(name => config.GetValueOrDefault(name)?.ToString()),

                    // A connection belongs to the default user until it has authenticated, so new connections are ignored.
                    HasStrandedClients = clients.AsSpan().Count(" age=") > clients.AsSpan().Count(" age=0 "),
                };
            },
            cancellationToken
        );

    public Task<(ServerState? State, string? Error)> QuerySourceAsync(ImportSource source, CancellationToken cancellationToken) =>
        QueryAsync(
            async token =>
            {
                var password = await ReadPasswordAsync(source.PasswordSecret, token);
                using var connection = await ServerConnection.OpenAsync(
                    services.Connections,
                    new(source.Host, source.Port),
                    user: null,
                    password,
                    token
                );
                return (await connection.ReadInfoAsync(token)).ToState(names, ServerState.ImportedServer, import: null);
            },
            cancellationToken
        );

    /// <exception cref="IOException">The Secret or its key is missing.</exception>
    /// <exception cref="HttpIOException">The API server is unavailable.</exception>
    public async Task<string?> ReadPasswordAsync(string? name, CancellationToken cancellationToken)
    {
        if (name is null)
        {
            return null;
        }

        var unavailable = new V1Secret { Metadata = new() { Name = name } };
        var (secret, error) = await Secrets.ReadAsync(names.Cluster.Namespace, name, cancellationToken, lastSecret: unavailable);
        return secret == unavailable
            ? throw new HttpIOException(HttpRequestError.Unknown, $"cannot read Secret {name}: the API server is unavailable")
            : ReadKey(secret ?? throw new IOException(error), name, ValkeyNames.PasswordKey);
    }

    /// <summary>Reads the password that a member would start with.</summary>
    /// <exception cref="IOException">The Secret or its key is missing.</exception>
    public async Task<string> ReadClientPasswordAsync(ValkeySpec spec, CancellationToken cancellationToken) =>
        await ReadPasswordAsync(spec.PasswordSecret, cancellationToken) ?? ReadGeneratedKey(ValkeyNames.PasswordKey);

    /// <summary>Returns neither a password nor an error after a transient failure. Each step that starts a pod reads it again.</summary>
    public async Task<(string? Password, string? Error)> TryReadClientPasswordAsync(ValkeySpec spec, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadClientPasswordAsync(spec, cancellationToken), null);
        }
        catch (IOException error)
        {
            return (null, error is HttpIOException ? null : error.Message);
        }
    }

    public async Task<bool> HasForeignSecretAsync(CancellationToken cancellationToken) =>
        (await Secrets.ReadAsync(names.Cluster.Namespace, names.Secret, cancellationToken)).Secret is { } secret
        && !Ownership.IsOwned(secret.Metadata, services.Owner);

    private string ReadGeneratedKey(string key) => ReadKey(view.Secrets!.Find(names.Cluster.Namespace, names.Secret), names.Secret, key);

    private static string ReadKey(V1Secret? secret, string name, string key) =>
        secret?.Data?.TryGetValue(key, out var value) == true && value.Length > 0
            ? Encoding.UTF8.GetString(value)
            : throw new IOException($"missing or empty key {key} in Secret {name}");

    private async Task<(ServerState? State, string? Error)> QueryAsync(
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
            return (null, error.Message);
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
