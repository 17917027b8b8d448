using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Monitoring.References;

/// <summary>Returns the data of a Secret or ConfigMap after a change. Null stands for a missing object.</summary>
internal delegate IReadOnlyDictionary<string, string>? DataEdit(IReadOnlyDictionary<string, string>? liveData);

/// <summary>The objects that a plan reads instead of the live ones, because a Helm release is about to change them.</summary>
/// <param name="Selectable">All selectable resources after the change, or null if the server selects only from Git.</param>
internal sealed record ChartOverlay(SelectableObjects? Selectable, IReadOnlyDictionary<ReferencedObject, DataEdit> Edits) : ManifestOverlay;
