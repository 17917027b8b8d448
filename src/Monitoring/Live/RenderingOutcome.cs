using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>The result of rendering a cluster's manifests. Prometheus and Alertmanager each add their files in a subtype.</summary>
/// <param name="Refusal">The reason why rendering failed, or null if it succeeded.</param>
public abstract record RenderingOutcome(string? Refusal, ImmutableArray<SelectedObject> Selection, ImmutableArray<string> Notes)
{
    /// <summary>The result of promtool or amtool for the rendered configuration, or null if rendering has failed.</summary>
    public ToolResult? Validation { get; init; }

    public ImmutableArray<string> Warnings =>
        Validation is ToolResult.NotChecked skipped ? [$"the configuration was not validated: {skipped.Reason}", .. Notes] : Notes;

    public ImmutableArray<SkippedResource> SkippedResources =>
        [.. Selection.Select(resource => resource.Skipped).OfType<SkippedResource>()];
}

/// <summary>The selection result of one monitor, rule or AlertmanagerConfig.</summary>
/// <param name="Name">The resource, formatted as <c>KIND NAMESPACE/NAME</c>.</param>
/// <param name="Location">The location of the manifest as <c>path:line</c>, or a note that the resource comes from the cluster.</param>
public sealed record SelectedObject(string Name, string Location, bool IsIncluded, string Reason)
{
    /// <summary>
    /// The reason that the current manifest of a selected resource is not applied, or null if there is no error. The configuration may
    /// still include the resource's last known good version.
    /// </summary>
    public string? Error { get; init; }

    /// <summary>True if a monitor's labels declare that it may have no targets.</summary>
    public bool HasOptionalTargets { get; init; }

    /// <summary>Describes how an invalid resource was handled, or null if the resource is valid.</summary>
    public SkippedResource? Skipped => Error is null ? null : SkippedResource.Create(Location, Name, Error, keepsLastKnownGood: IsIncluded);
}
