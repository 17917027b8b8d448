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

    private const string PreviousPasswordKey = "previous-password";
    private const string AnnouncedHost = "replica-announce-ip";

    private TimeSpan Deadline => services.Connections is null ? TimeSpan.FromSeconds(2) : PodConnections.Deadline;

    private SecretReader Secrets => new(services.Kubernetes, "gitops-operator-valkey");

    public string InternalPassword => ReadKey(GeneratedSecret, names.Secret, ValkeyNames.InternalPasswordKey);

    private V1Secret? GeneratedSecret => view.Secrets!.Find(names.Cluster.Namespace, names.Secret);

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

    public Task<(ServerState? State, IOException? Error)> QueryMemberAsync(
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
                var users = await connection.SendAsync(["ACL", "LIST"], token);
                return state with
                {
                    Users = new((string[])users!),
                    IsFenced = $"{config.GetValueOrDefault(Fence)}" != "0",
                    RequiresSeveralReplicas = $"{config.GetValueOrDefault(Fence)}" is not ("0" or "1"),
                    Settings = ServerSettings.Create(name => config.GetValueOrDefault(name)?.ToString()),

                    // A connection belongs to the default user until it has authenticated, so new connections are ignored.
                    HasStrandedClients = clients.AsSpan().Count(" age=") > clients.AsSpan().Count(" age=0 "),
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
                var password = await ReadPasswordAsync(source.PasswordSecret, token);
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

    /// <exception cref="IOException">The Secret or its key is missing.</exception>
    /// <exception cref="HttpIOException">The API server is unavailable.</exception>
    public async Task<string?> ReadPasswordAsync(string? name, CancellationToken cancellationToken) =>
        name is null ? null : ReadKey(await RequireSecretAsync(name, cancellationToken), name, ValkeyNames.PasswordKey);

    /// <summary>Reads the password that a member would start with, and the previous one during a rotation.</summary>
    /// <exception cref="IOException">The Secret or its key is missing.</exception>
    public async Task<string[]> ReadClientPasswordsAsync(ValkeySpec spec, CancellationToken cancellationToken)
    {
        var name = spec.PasswordSecret ?? names.Secret;
        var secret = spec.PasswordSecret is null ? GeneratedSecret : await RequireSecretAsync(name, cancellationToken);
        var password = ReadKey(secret, name, ValkeyNames.PasswordKey);
        return secret!.Data.TryGetValue(PreviousPasswordKey, out var previous) && previous is { Length: > 0 }
            ? [password, Encoding.UTF8.GetString(previous)]
            : [password];
    }

    /// <summary>Returns neither a password nor an error after a transient failure. Each step that starts a pod reads it again.</summary>
    public async Task<(string[]? Passwords, string? Error)> TryReadClientPasswordsAsync(
        ValkeySpec spec,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await ReadClientPasswordsAsync(spec, cancellationToken), null);
        }
        catch (IOException error)
        {
            return (null, error is HttpIOException ? null : error.Message);
        }
    }

    /// <summary>Returns null if the API server is unavailable.</summary>
    public async Task<bool?> HasForeignSecretAsync(CancellationToken cancellationToken) =>
        await ReadSecretAsync(names.Secret, cancellationToken) switch
        {
            (null, null) => null,
            var (secret, _) => secret is not null && !Ownership.IsOwned(secret.Metadata, services.Owner),
        };

    /// <summary>Returns neither a Secret nor an error if the API server is unavailable.</summary>
    private async Task<(V1Secret? Secret, string? Error)> ReadSecretAsync(string name, CancellationToken cancellationToken)
    {
        var unavailable = new V1Secret { Metadata = new() { Name = name } };
        var result = await Secrets.ReadAsync(names.Cluster.Namespace, name, cancellationToken, lastSecret: unavailable);
        return result.Secret == unavailable ? default : result;
    }

    private async Task<V1Secret> RequireSecretAsync(string name, CancellationToken cancellationToken) =>
        await ReadSecretAsync(name, cancellationToken) switch
        {
            (null, null) => throw new HttpIOException(
                HttpRequestError.Unknown,
                $"cannot read Secret {name}: the API server is unavailable"
            ),
            var (secret, error) => secret ?? throw new IOException(error),
        };

    private static string ReadKey(V1Secret? secret, string name, string key) =>
        secret?.Data?.TryGetValue(key, out var value) == true && value.Length > 0
            ? Encoding.UTF8.GetString(value)
            : throw new IOException($"missing or empty key {key} in Secret {name}");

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
