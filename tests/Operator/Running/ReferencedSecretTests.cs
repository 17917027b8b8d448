using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>
/// The operator caches the Secrets that manifests reference, but each repository must read them with its own service account.
/// </summary>
public sealed class ReferencedSecretTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cached_Secret_is_not_served_to_an_account_without_permission()
    {
        await using var api = await ApiServer.StartAsync(new(), Token);
        using var client = new Kubernetes(api.ClientConfiguration(), new Impersonation());
        await client.CoreV1.CreateNamespacedSecretAsync(new() { Metadata = new() { Name = "pager" } }, "default", cancellationToken: Token);
        var secret = new ReferencedObject(IsSecret: true, "default", "pager");
        var objects = new ReferencedObjects(client, new FakeTimeProvider());
        Assert.NotNull(await objects.ReadAsync(secret, Token));

        var refused = await Assert.ThrowsAsync<KubernetesCallException>(() =>
            Impersonation.RunAsync("team-a/deployer", () => objects.ReadAsync(secret, Token))
        );

        Assert.Equal(HttpStatusCode.Forbidden, refused.StatusCode);
    }
}
