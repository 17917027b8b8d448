using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Servers.Steps;

/// <summary>What people call the servers of a domain, and the blockers by which they know them.</summary>
/// <param name="Name">Such as Prometheus.</param>
/// <param name="Port">Where servers are asked.</param>
public sealed record ServerMessages(string Name, int Port)
{
    /// <summary>The document says <c>spec.paused: true</c>.</summary>
    public required BlockerRule Paused { get; init; }

    /// <summary>No configuration can be made from the documents.</summary>
    public required BlockerRule RenderingRefused { get; init; }

    /// <summary>A server refuses its configuration, and there is no earlier one to go back to.</summary>
    public required BlockerRule RefusedByServer { get; init; }

    /// <summary>A server has refused a configuration, and runs on with the one before.</summary>
    public required BlockerRule ConfigurationRejected { get; init; }

    /// <summary>What another replica has to do before one can go, such as <c>to serve</c>.</summary>
    public string ToCatchUp { get; init; } = "to serve";

    /// <summary>What to fix if a configuration is refused.</summary>
    public string ToFix { get; init; } = "the document";
}
