using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace GitOpsOperator.Bench.Simulation;

/// <summary>
/// Serves etcd's gRPC API over mutual TLS for all simulated members on one loopback port. The server name in the TLS handshake selects the
/// member and its certificate.
/// </summary>
internal static class MemberServer
{
    /// <summary>A gRPC message starts with a compression flag and a length of four bytes.</summary>
    private const int PrefixLength = 5;

    public static async Task<WebApplication> StartAsync(SimulatedMembers members)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Listen(IPAddress.Loopback, EtcdNames.ClientPort, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.UseHttps(
                    new TlsHandshakeCallbackOptions
                    {
                        OnConnection = context => ValueTask.FromResult(CreateTlsOptions(members, context.ClientHelloInfo.ServerName)),
                    }
                );
            });
        });
        var web = builder.Build();
        web.Run(context => HandleAsync(members.Find(context.Request.Host.Host)!, context));
        await web.StartAsync();
        return web;
    }

    private static SslServerAuthenticationOptions CreateTlsOptions(SimulatedMembers members, string host)
    {
        var certificate = members.Find(host)?.Certificate ?? throw new AuthenticationException($"No member is running at {host}");
        return new()
        {
            ServerCertificateContext = certificate,
            ApplicationProtocols = [SslApplicationProtocol.Http2],
            AllowTlsResume = false,
            ClientCertificateRequired = true,
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },

            // Verifying the client's signature chain would only add to the simulator's CPU time, which competes with the operator.
            RemoteCertificateValidationCallback = (_, client, _, _) => client?.Issuer == certificate.TargetCertificate.Issuer,
        };
    }

    private static async Task HandleAsync(SimulatedMember member, HttpContext context)
    {
        using var request = new MemoryStream();
        await context.Request.Body.CopyToAsync(request, context.RequestAborted);
        context.Response.ContentType = "application/grpc";
        try
        {
            var message = member.Cluster.Call(member.Id, context.Request.Path, request.ToArray().AsSpan(PrefixLength));
            byte[] framed = [.. new byte[PrefixLength], .. message];
            BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
            await context.Response.Body.WriteAsync(framed, context.RequestAborted);
            context.Response.AppendTrailer("grpc-status", "0");
        }
        catch (RpcException e)
        {
            context.Response.Headers["grpc-status"] = ((int)e.StatusCode).ToString(CultureInfo.InvariantCulture);
            context.Response.Headers["grpc-message"] = e.Status.Detail;
        }
    }
}
