namespace GitOpsOperator.Drift.Comparison;

/// <summary>Relates a pod to the revisions of its workload.</summary>
/// <param name="Workload">The live StatefulSet or DaemonSet.</param>
public sealed record PodRevision(IKubernetesObject<V1ObjectMeta> Workload, V1Pod Pod)
{
    private string? RevisionHash => Pod.GetLabel("controller-revision-hash");

    /// <summary>The name of the ControllerRevision with the pod's template. Null if the pod has no revision label.</summary>
    public string? Name => Workload is V1DaemonSet && RevisionHash is not null ? $"{Workload.Name()}-{RevisionHash}" : RevisionHash;

    public V1PodTemplateSpec LiveTemplate => FindTemplate(Workload)!;

    /// <summary>Whether the pod comes from the live template. False until the controller has reported that template's revision.</summary>
    public bool IsCurrent =>
        Workload switch
        {
            V1StatefulSet { Status: { } status } => status.ObservedGeneration == Workload.Generation()
                && status.UpdateRevision == RevisionHash,
            V1DaemonSet { Status: { } status } => status.ObservedGeneration == Workload.Generation() && HasCurrentGeneration(status),
            _ => false,
        };

    /// <summary>Whether the operator has applied a new template since the pod was created.</summary>
    public bool AwaitsRollout
    {
        get
        {
            var hasSpecHash = Pod.GetAnnotation(ObjectLabels.SpecHashAnnotation) is not null;
            var hashAnnotation = hasSpecHash ? ObjectLabels.SpecHashAnnotation : ObjectLabels.DesiredHashAnnotation;
            var podHash = Pod.GetAnnotation(hashAnnotation);
            if (podHash is null)
            {
                return false;
            }

            var templateHasPodHash = LiveTemplate.Metadata.Annotations?.Contains(new(hashAnnotation, podHash)) ?? false;
            return !templateHasPodHash;
        }
    }

    /// <summary>Returns null if the workload is missing, or if the cache holds only its metadata.</summary>
    public static V1PodTemplateSpec? FindTemplate(IKubernetesObject<V1ObjectMeta>? workload) =>
        (workload as V1StatefulSet)?.Spec?.Template ?? (workload as V1DaemonSet)?.Spec?.Template;

    private bool HasCurrentGeneration(V1DaemonSetStatus status) =>
        (status.UpdatedNumberScheduled ?? 0) >= status.CurrentNumberScheduled
        || Pod.GetLabel("pod-template-generation") == Workload.GetAnnotation("deprecated.daemonset.template.generation");
}

/// <summary>The template from which a pod was created.</summary>
/// <param name="Template">Null if the template is unknown.</param>
/// <param name="Error">The reason why the template could not be read. Null if it is known, or if no attempt was made.</param>
public readonly record struct SourceTemplate(V1PodTemplateSpec? Template, string? Error = null);
