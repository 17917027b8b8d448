using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.TestKit.Etcd;
using Microsoft.AspNetCore.Http;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Tests the operator's connections to running pods. The actions of team A must not affect team B.</summary>
[Tier(Tier.Long)]
public sealed class TenantPodTests
{
    /// <summary>A response size that exceeds one team's share, so reading the response requires the slot that all teams share.</summary>
    private const int LargeBytes = 9 << 20;

    private static readonly byte[] Spaces = Encoding.UTF8.GetBytes(new string(' ', 1 << 20));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The first pod sends 50 MiB per second. The other pods send a large burst and then continue very slowly.</summary>
    [Fact]
    public async Task Endless_pod_responses_are_aborted_while_a_large_one_of_another_tenant_is_read()
    {
        const string Version = "0.99.1";
        var floods = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        var trickles = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var flooding = await PodServer.StartAsync(async context =>
            floods.TrySetResult(await SendWithoutEndAsync(context, long.MaxValue))
        );
        await using var trickling = await PodServer.StartAsync(async context =>
            trickles.TrySetResult(await SendWithoutEndAsync(context, LargeBytes))
        );
        var status = new string(' ', LargeBytes) + $$"""{"cluster": {"status": "ready"}, "versionInfo": {"version": "{{Version}}"} }""";
        await using var large = await PodServer.StartAsync(context =>
            context.Response.WriteAsync(context.Request.Path == "/api/v2/status" ? status : "", context.RequestAborted)
        );
        await using var world = await StartAsync(withAlertmanager: true);
        await BeginAlertmanagerAsync(world, TeamA, replicas: 4);
        await BeginAlertmanagerAsync(world, TeamB, replicas: 1);

        await world.Pods.RunAsync(TeamA, "alertmanager-main", 0, flooding.Port);
        Assert.InRange(await floods.Task.WaitAsync(TestWaitLimit.Left, Token), 0, 2L * ServerSession.MaxBytes);
        foreach (var ordinal in (int[])[1, 2, 3])
        {
            await world.Pods.RunAsync(TeamA, "alertmanager-main", ordinal, trickling.Port);
        }

        await trickles.Task.WaitAsync(TestWaitLimit.Left, Token);
        await world.Pods.RunAsync(TeamB, "alertmanager-main", 0, large.Port);

        await OperatorWorld.UntilAsync(
            () => Task.FromResult(world.Report(TeamB, "main", "alertmanager")?.Members is [{ Version: Version }]),
            () => $"the second team's answer is read: {world.Report(TeamB, "main", "alertmanager")}"
        );
        await world.TeamBIsServedAsync();
        Assert.All(world.Report(TeamA, "main", "alertmanager")!.Members, member => Assert.False(member.Healthy));
        Assert.DoesNotContain(Version, await world.ReadAsTeamAAsync(), StringComparison.Ordinal);
    }

    /// <summary>
    /// Team A makes the operator connect with TLS to a member of team B that does not use TLS. If the teams shared one connection to that
    /// address, each attempt would close team B's connection.
    /// </summary>
    [Fact]
    public async Task Import_that_targets_a_member_of_another_tenant_does_not_disrupt_its_connection()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        var names = new EtcdNames(new("etcd", TeamB, "single"));
        await using var etcd = new EtcdProcess(version, names.GetMemberName(0), names.GetPeerUrl(0));
        etcd.Start("new", $"{etcd.Name}={etcd.AdvertisedPeerUrl}");
        await etcd.WaitReadyAsync(Token);
        await using var world = await StartAsync();
        var single = Cluster("single", TeamB).Replace("size: 3, version: 3.5.33", $"size: 1, version: {version}", StringComparison.Ordinal);
        world.Commit(TeamB, ("single.yaml", single));
        await world.BeginsAsync(TeamB, "single");
        var pod = await world.Pods.RunAsync(TeamB, names.GetMemberName(0), 0, etcd.ClientPort);

        await world.ApplyAsync(ClientSecret("own"));
        await world.GrantAsync(TeamA, "etcd-tls");
        world.Commit(TeamA, ("taken.yaml", Importing(names.GetClientUrl(0), "own")));
        await world.BlockedAsync("taken", "etcd", "import-unreachable");

        // Team A's connections fail immediately, so a connection that outlasts several newer ones belongs to team B.
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(pod.Connections.ToArray().SkipLast(4).Any(connection => !connection.SafeHandle.IsClosed)),
            () => $"one of {pod.Connections.Count} connections lasts"
        );
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(world.Report(TeamB, "single") is { Phase: ClusterPhase.Converged, Members: [{ Healthy: true }] }),
            () => $"the second team's cluster converges: {world.Report(TeamB, "single")}"
        );
        await world.TeamBIsServedAsync();
        Assert.DoesNotContain(names.GetPeerUrl(0), await world.ReadAsTeamAAsync(), StringComparison.Ordinal);
    }

    private static async Task BeginAlertmanagerAsync(TenantWorld world, string team, int replicas)
    {
        await world.GrantAsync(team, "alertmanager");
        world.Commit(team, ("main.yaml", Alertmanager(team, $"replicas: {replicas}")));
        await world.AlertmanagerBeginsAsync(team);
    }

    /// <summary>Sends data until the operator disconnects, and returns the number of bytes sent.</summary>
    /// <param name="fastBytes">The number of bytes to send quickly. After that, the server sends one byte every 100 ms.</param>
    private static async Task<long> SendWithoutEndAsync(HttpContext context, long fastBytes)
    {
        using var slowly = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        using var quickly = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        var sent = 0L;
        while (!context.RequestAborted.IsCancellationRequested)
        {
            var length = sent < fastBytes ? Spaces.Length : 1;

            // Writes to a closed connection succeed immediately, and the request is aborted only later. Without pacing, the count would
            // reach gigabytes.
            if ((await context.Response.BodyWriter.WriteAsync(Spaces.AsMemory(0, length), CancellationToken.None)).IsCompleted)
            {
                break;
            }

            sent += length;
            await (sent < fastBytes ? quickly : slowly).WaitForNextTickAsync(CancellationToken.None);
        }

        return sent;
    }

    private static string ClientSecret(string name)
    {
        using var certificate = SelfSignedCertificate.Create();
        using var key = certificate.GetECDsaPrivateKey()!;
        var pem = JsonSerializer.Serialize(certificate.ExportCertificatePem());
        return $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: {{name}}, namespace: {{TeamA}} }
            stringData: {tls.crt: {{pem}}, ca.crt: {{pem}}, tls.key: {{JsonSerializer.Serialize(key.ExportPkcs8PrivateKeyPem())}} }
            """;
    }
}
