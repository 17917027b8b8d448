using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Servers.Steps;

/// <summary>The names, phrases and blocker rules that differ between the status messages for Prometheus and for Alertmanager.</summary>
/// <param name="Name">The product name, such as Prometheus.</param>
/// <param name="Port">The port on which the operator queries the servers.</param>
public sealed record ServerMessages(string Name, int Port)
{
    /// <summary>The blocker for a manifest that sets <c>spec.paused: true</c>.</summary>
    public required BlockerRule Paused { get; init; }

    /// <summary>The blocker for manifests that cannot be rendered into a configuration.</summary>
    public required BlockerRule RenderingRefused { get; init; }

    /// <summary>The blocker for a rejected configuration when no earlier configuration can be restored.</summary>
    public required BlockerRule RefusedByServer { get; init; }

    /// <summary>The blocker for a rejected configuration when the server continues to run the previous configuration.</summary>
    public required BlockerRule ConfigurationRejected { get; init; }

    /// <summary>A phrase for the condition that other replicas must meet before a replica is stopped, such as <c>to be ready</c>.</summary>
    public string ToCatchUp { get; init; } = "to start serving";

    /// <summary>A phrase that names the object that the user must fix after a configuration is rejected.</summary>
    public string ToFix { get; init; } = "the manifest";
}
