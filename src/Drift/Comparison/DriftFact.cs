using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// One difference between Git and the live state. This type has no timestamp for the observation, so that decisions about drift do not
/// depend on the clock.
/// </summary>
/// <param name="Target">The object or system that differs, such as <c>StatefulSet/orders-0</c> or <c>etcd/members</c>.</param>
/// <param name="Path">The dotted path of the field, with list items identified by their keys. Empty for the whole object.</param>
/// <param name="Git">The value in Git, or null if Git does not declare the field.</param>
/// <param name="Live">The live value, or null if the field is absent.</param>
/// <param name="Actor">The field manager that changed the field, or null if the API server did not record a manager.</param>
/// <param name="Reverts">
/// True if the operator reverts the field to the value from Git. If false, the operator either resolves the difference in another way or
/// leaves the live value in place.
/// </param>
public sealed record DriftFact(
    string Target,
    string Path,
    DriftClass Class,
    string? Git,
    string? Live,
    FieldActor? Actor,
    bool Reverts,
    string Action
)
{
    /// <summary>The target of a <see cref="DriftClass.NotChecked"/> result that applies to all objects and servers.</summary>
    public const string AllTargets = "cluster";

    public const string RevertAction = "reverted";

    /// <summary>Reports a comparison that could not run. A detector that returns nothing claims that its target matches Git.</summary>
    /// <param name="path">The field or its parent. Empty for the whole target.</param>
    public static DriftFact CreateNotChecked(string target, string path, string reason) =>
        new(target, path, DriftClass.NotChecked, Git: null, Live: null, Actor: null, Reverts: false, $"not checked: {reason}");

    public string Location => Path.Length == 0 ? Target : $"{Target} {Path}";

    public bool IsNotChecked => Class == DriftClass.NotChecked;

    /// <summary>Returns whether an earlier difference must stay open, because it was not compared or a pod may still have it.</summary>
    public bool KeepsOpen(DriftFact earlierFact)
    {
        var coversTarget = Target == AllTargets || Target == earlierFact.Target;
        var isSkipped = IsNotChecked && coversTarget && earlierFact.IsWithin(Path);
        var mayRemainInPod = Workload == earlierFact.Target && earlierFact.IsWithin(PodDrift.TemplatePath);
        return isSkipped || mayRemainInPod;
    }

    public bool IsWithin(string parentPath) => parentPath.Length == 0 || $"{Path}.".StartsWith($"{parentPath}.", StringComparison.Ordinal);

    /// <summary>For the result of a pod's spec, the StatefulSet or DaemonSet that created the pod. Otherwise null.</summary>
    public string? Workload { get; init; }

    /// <summary>The name of the pod that the operator restarts to resolve the difference, or null if it restarts no pod.</summary>
    public string? PodToRestart { get; init; }

    /// <summary>True if a restart helps only after the template of the <see cref="Workload"/> has been reverted.</summary>
    public bool AwaitsRevert { get; init; }

    /// <summary>True for one of the <see cref="AddedSettings"/>, which only a user can remove.</summary>
    public bool IsAddition { get; init; }

    /// <summary>True if the operator's safety depends on the value, so that it is corrected even in <c>report</c> mode.</summary>
    public bool IsAlwaysCorrected { get; init; }

    /// <summary>True for a manual edit that a pending manifest declares.</summary>
    public bool IsAdopted { get; init; }

    /// <summary>Set if the target is a pod that needs no restart for the pending manifest.</summary>
    public MatchingPod? MatchingPod { get; init; }

    /// <summary>The lines to commit in order to keep the edit, or null if they are unknown.</summary>
    public ValueList<ManifestLine>? LinesToKeep { get; init; }

    /// <param name="newValue">The value in the pending manifest, or null if it equals the live value.</param>
    public DriftFact MarkAsAdopted(string? newValue = null) =>
        this with
        {
            Git = newValue ?? Live,
            Class = DriftClass.Intent,
            IsAdopted = true,
            IsAddition = false,
            LinesToKeep = null,
            Action = "kept, because the pending change to the manifest includes it",
        };

    public (string Target, string Path) FieldKey => (Target, Path);

    /// <summary>The maximum length of a displayed value. Lists and ConfigMap entries can be very long.</summary>
    public const int MaxValueLength = 200;

    /// <summary>
    /// Describes the field manager that changed the field. The text starts with "unknown" if the API server did not record a manager.
    /// </summary>
    public string ChangedBy =>
        Actor switch
        {
            { Time: { } time } => $"{Actor.Manager} ({Actor.Operation}, {DriftTime.ToText(time)})",
            not null => $"{Actor.Manager} ({Actor.Operation})",
            null when Class == DriftClass.Admission => "an admission webhook or the API server",
            null => "unknown (not recorded by the API server)",
        };

    /// <summary>
    /// True if the difference exists because the operator is still applying a change from Git. Such a difference is not drift.
    /// </summary>
    public bool IsInProgress => Class == DriftClass.Intent && !IsOlderRendering;

    /// <summary>
    /// True if the manifest has not changed, and the difference exists only because a different operator version rendered the live object.
    /// </summary>
    public bool IsOlderRendering { get; init; }

    /// <summary>True if the operator reverts this field with a patch, because it cannot apply the whole object yet.</summary>
    public bool RevertsByPatch { get; init; }

    /// <summary>
    /// True if the difference counts as drift in commands, reports and metrics. Other differences are only listed. They are pending
    /// changes, harmless additions, or changes that admission made.
    /// </summary>
    public bool IsDrift => Class is DriftClass.Drift or DriftClass.Immutable or DriftClass.Domain;
}
