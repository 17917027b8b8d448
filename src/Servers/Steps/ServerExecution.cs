using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

/// <summary>What a step works on and with: what is desired, what was seen, and the clients.</summary>
/// <param name="Context">The states that the step was decided on.</param>
/// <param name="Generation">Of the files that the step writes. No other step has the same.</param>
public sealed record ServerExecution(
    ServerComparison Context,
    ServerRendering Rendering,
    IServerAccess Servers,
    PendingReloads Reloads,
    RecentRefusals Refusals,
    OwnedObjects Objects,
    KubernetesView View,
    ILeadership Leadership,
    TimeProvider Time,
    string Generation
)
{
    public ServersDesired Desired => Context.Desired;

    public ServersLive Live => Context.Live;

    public ServerNames Names => Live.Names;

    public ObjectKey Key(string name) => new(Desired.Cluster.Namespace, name);

    /// <summary>Writes down what has to be known after a restart of the operator.</summary>
    public async Task<StepOutcome> RememberAsync(ServersLive remembered, CancellationToken cancellationToken)
    {
        foreach (var secret in Rendering.Remembered(remembered, name => View.Secrets?.Find(Desired.Cluster.Namespace, name)))
        {
            await Objects.ApplyAsync(Objects.Kinds.Secrets, secret, cancellationToken);
        }

        return new StepOutcome.Done();
    }
}
