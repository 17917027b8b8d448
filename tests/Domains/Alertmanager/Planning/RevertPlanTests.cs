using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Logging.Abstractions;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

public sealed class RevertPlanTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory, InlineData("root"), InlineData("renamed")]
    public async Task Revert_has_the_previous_base_AlertmanagerConfig(string newBase)
    {
        static AlertmanagerDesired Desire(string name, int replicas) =>
            Desired(
                $"replicas: {replicas}\nalertmanagerConfiguration: {{name: {name}}}",
                Config(
                    "monitoring",
                    name,
                    "route: {receiver: web}\nreceivers: [{name: web, webhookConfigs: [{url: 'http://web.example'}]}]"
                )
            );

        var previous = Desire("root", replicas: 2);
        var converged = await ReachedAsync(previous);
        await using var cluster = await ObservedCluster.StartAsync(previous, Token);
        var output = new ProcessOutput(cluster.View, ConfigurationFiles.ConfigurationKey, SensitiveConfigValues.MaskInMessage);
        await cluster.CreateAsync(new AlertmanagerObjects(new(previous, converged, AlertmanagerHashes.Rendered), output), converged);
        await cluster.ApplyAsync(AlertmanagerRendering.RenderConfigSecret(previous, converged.Confirmed!));
        var (time, maxAge, loggers) = (TimeProvider.System, TimeSpan.FromMinutes(5), NullLoggerFactory.Instance);
        using var connection = ApiConnection.Open(cluster.Configuration, maxAge, time);
        var cache = new KubernetesCache(connection, previous.Owner, new() { MaxAge = maxAge }, time, loggers);
        var services = new DomainServices(connection.Client, cache, previous.Owner, Leadership.Unconditional, new(), time, loggers);
        await using var domain = new AlertmanagerDomain.Runtime(new(services, new() { Amtool = "/there/is/none" }));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var watching = cache.RunAsync(stop.Token);
        await domain.WaitSyncedAsync(Token);

        var draft = await domain.PlanAsync(Desire(newBase, replicas: 3).Manifest, new(previous.Repository, "c0ffee06"), Token);
        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        var plan = draft.Conclude();
        Assert.Equal(1, plan.Summary.Add);
        Assert.DoesNotContain(plan.Effects, effect => effect.Kind == EffectKind.Irreversible);
    }
}
