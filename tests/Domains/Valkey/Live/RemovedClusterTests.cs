using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Members.Certificates;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed class RemovedClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Certificate_is_issued_once_without_a_manifest()
    {
        var desired = ValkeyTestStates.Desire("tls: {}");
        var (time, maxAge, loggers) = (TimeProvider.System, TimeSpan.FromMinutes(5), NullLoggerFactory.Instance);
        await using var api = await ApiServer.StartAsync(new(), Token);
        using var connection = ApiConnection.Open(api.ClientConfiguration(), maxAge, time);
        var (core, @namespace) = (connection.Client.CoreV1, desired.Cluster.Namespace);
        var rendering = new ValkeyRendering(desired, desired.CreateRecord() with { Operation = null });
        var authority = CertificateAuthority.Create(ValkeyNames.Application, desired.Cluster.Name, time.GetUtcNow());
        var authorityData = new V1Secret { Data = CertificateSecret.CreateData(authority, authority.Certificate) };
        var authoritySecret = (V1Secret)rendering.Render(new(ObjectType.Authority), routedIndex: null, authorityData);
        await core.CreateNamespacedConfigMapAsync(rendering.RenderRecord(), @namespace, cancellationToken: Token);
        await core.CreateNamespacedSecretAsync(authoritySecret, @namespace, cancellationToken: Token);
        var cache = new KubernetesCache(connection, desired.Owner, new() { MaxAge = maxAge }, time, loggers);
        var services = new DomainServices(connection.Client, cache, desired.Owner, Leadership.Unconditional, new(), time, loggers);
        var module = new ValkeyModule();
        var domain = module.CreateDomain(module.Kinds[0], services);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var watching = cache.RunAsync(stop.Token);
        await domain.WaitSyncedAsync(Token);

        var report = Assert.Single(await domain.RenewCertificatesAsync(desired.Cluster, Token));
        var issued = await core.ReadNamespacedSecretAsync(report.Name, @namespace, cancellationToken: Token);
        await domain.RenewCertificatesAsync(desired.Cluster, Token);
        var kept = await core.ReadNamespacedSecretAsync(report.Name, @namespace, cancellationToken: Token);
        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.True(report.Renews > time.GetUtcNow());
        Assert.Equal(issued.ResourceVersion(), kept.ResourceVersion());
    }
}
