using System.Net.Security;
using System.Net.Sockets;
using Etcdserverpb;
using GitOpsOperator.Sandbox.History;
using GitOpsOperator.Sandbox.Launch;
using Grpc.Core;
using Grpc.Net.Client;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>The status that a member reports.</summary>
/// <param name="Id">The member's own ID.</param>
/// <param name="Applied">The index of the last log entry that the member applied.</param>
/// <param name="Committed">The highest log index that the member knows to be committed.</param>
internal sealed record MemberResponse(ulong Id, ulong Leader, ulong Term, ulong Applied, ulong Committed, bool IsLearner);

/// <summary>Queries individual etcd members through the sandbox's control socket. The requests originate from the node's address.</summary>
/// <param name="certificates">The <see cref="StormOptions.Certificates"/> directory, or null to connect without TLS.</param>
internal sealed class StormMemberClient(string controlSocket, string? certificates, TimeProvider time)
{
    public const int ClientPort = 2379;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>Creates a channel to an address inside the sandbox.</summary>
    public GrpcChannel Connect(string host) =>
        GrpcChannel.ForAddress(
            $"{(certificates is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps)}://{host}:{ClientPort}",
            new()
            {
                HttpHandler = new SocketsHttpHandler
                {
                    ConnectTimeout = Deadline,
                    UseProxy = false,
                    SslOptions = certificates is null ? new() : Encrypted(certificates),
                    ConnectCallback = async (context, token) =>
                        new NetworkStream(
                            await ControlClient.ConnectAsync(controlSocket, context.DnsEndPoint.Host, context.DnsEndPoint.Port, token),
                            ownsSocket: true
                        ),
                },
                DisposeHttpClient = true,
            }
        );

    /// <summary>
    /// Returns TLS options that ignore name mismatches. Members are queried by IP address, and their certificates do not list those
    /// addresses.
    /// </summary>
    private static SslClientAuthenticationOptions Encrypted(string certificates)
    {
        // Queries cannot succeed until the operator has issued the client certificate.
        if (!File.Exists(Path.Combine(certificates, "tls.key")))
        {
            return new();
        }

        var options = ClientCertificate.In(certificates);
        options.RemoteCertificateValidationCallback = (_, _, _, errors) =>
            (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None;
        return options;
    }

    /// <summary>Returns a member's status, or null if the member does not respond.</summary>
    public Task<MemberResponse?> StatusAsync(string address, CancellationToken cancellationToken) =>
        QueryAsync(
            address,
            async channel =>
            {
                var response = await new Maintenance.MaintenanceClient(channel).StatusAsync(
                    new(),
                    deadline: DeadlineFromNow(),
                    cancellationToken: cancellationToken
                );
                return new MemberResponse(
                    response.Header.MemberId,
                    response.Leader,
                    response.RaftTerm,
                    response.RaftAppliedIndex,
                    response.RaftIndex,
                    response.IsLearner
                );
            },
            cancellationToken
        );

    /// <summary>Returns a member's member list, or null if the member does not respond.</summary>
    /// <param name="agreed">Whether to use a linearizable read, which requires quorum. If false, the member returns its local list.</param>
    public Task<IReadOnlyList<Member>?> ListAsync(string address, bool agreed, CancellationToken cancellationToken) =>
        QueryAsync(
            address,
            async channel =>
            {
                var response = await new Cluster.ClusterClient(channel).MemberListAsync(
                    new() { Linearizable = agreed },
                    deadline: DeadlineFromNow(),
                    cancellationToken: cancellationToken
                );
                return (IReadOnlyList<Member>)response.Members;
            },
            cancellationToken
        );

    private async Task<T?> QueryAsync<T>(string address, Func<GrpcChannel, Task<T>> query, CancellationToken cancellationToken)
        where T : class
    {
        using var channel = Connect(address);
        try
        {
            return await query(channel);
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private DateTime DeadlineFromNow() => time.GetUtcNow().UtcDateTime + Deadline;
}
