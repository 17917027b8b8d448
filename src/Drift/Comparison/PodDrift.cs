using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Finds the manual edits that a pod still runs with. A pod keeps the template from its creation, and its images are mutable. Admission
/// also changes pods, so a difference counts only if the pod's revision or its field managers show that the cause is an edit.
/// </summary>
/// <param name="workload">The live StatefulSet or DaemonSet.</param>
/// <param name="workloadFacts">The differences between that workload and Git.</param>
public sealed class PodDrift(
    V1PodSpec rendered,
    IKubernetesObject<V1ObjectMeta> workload,
    IReadOnlyList<DriftFact> workloadFacts,
    V1Pod pod
)
{
    internal const string TemplatePath = "spec.template.spec";

    private const string RevisionLabel = "controller-revision-hash";

    /// <summary>The fields that controllers, the scheduler and the defaults for pods fill in.</summary>
    private static readonly string[] GeneratedFields = ["hostname", "subdomain", "nodeName", "ephemeralContainers"];

    /// <summary>For pods but not for templates, the API server derives these fields from the limits and the container port.</summary>
    private static readonly string[] DerivedFields = ["requests", "hostPort"];

    private static readonly FieldPath Spec = FieldPath.Root.WithField("spec");

    private readonly FieldOwners _owners = new(pod.Metadata);

    private V1PodTemplateSpec Template => workload is V1StatefulSet set ? set.Spec.Template : ((V1DaemonSet)workload).Spec.Template;

    /// <summary>
    /// A promotion changes the revision of a member's first pod, which the operator has just created from its own template.
    /// </summary>
    private bool WasPromoted => _owners.IsOwned(FieldPath.Root.WithField("metadata").WithField("labels").WithField(ObjectLabels.Role));

    private string Target => $"Pod/{pod.Name()}";

    /// <summary>Whether the pod comes from a different template. Null until the controller has reported the current revision.</summary>
    private bool? IsFromOtherTemplate =>
        workload switch
        {
            _ when pod.GetLabel(RevisionLabel) is null => false,
            V1StatefulSet { Status: { } status } when status.ObservedGeneration == workload.Generation() => status.UpdateRevision
                != pod.GetLabel(RevisionLabel),
            V1DaemonSet { Status: { } status } when status.ObservedGeneration == workload.Generation() => HasOutdatedGeneration(status),
            _ => null,
        };

    private bool HasOutdatedGeneration(V1DaemonSetStatus status) =>
        (status.UpdatedNumberScheduled ?? 0) < status.CurrentNumberScheduled
        && pod.GetLabel("pod-template-generation") != workload.GetAnnotation("deprecated.daemonset.template.generation");

    /// <summary>Returns whether the pod was created, its image was edited or its template was applied since the given time.</summary>
    private bool HasChangedSince(DateTimeOffset time)
    {
        var ownApplies = (workload.Metadata.ManagedFields ?? []).Where(entry =>
            entry is { Manager: ObjectLabels.FieldManager, Operation: "Apply" }
        );
        return pod.CreationTimestamp() >= time.UtcDateTime
            || FindEditedImages().Any(image => _owners.FindOtherManager(image.Path)?.Time >= time)
            || ownApplies.Any(entry => entry.Time >= time.UtcDateTime);
    }

    /// <param name="startedAt">Edits from before this time are only reported.</param>
    /// <param name="mayRestart">False if a restart would delete data.</param>
    public IEnumerable<DriftFact> Compare(DateTimeOffset startedAt, bool mayRestart = true)
    {
        var kind = workload is V1StatefulSet ? V1StatefulSet.KubeKind : V1DaemonSet.KubeKind;
        return FindEdits(mayRestart && HasChangedSince(startedAt))
            .Concat(FindEditBeforeRevert(mayRestart))
            .DistinctBy(fact => fact.Path)
            .Select(fact => fact with { Workload = $"{kind}/{workload.Name()}" });
    }

    /// <summary>Lets a plan show the restart that follows the revert of the template.</summary>
    private IEnumerable<DriftFact> FindEditBeforeRevert(bool mayRestart)
    {
        var runsLiveTemplate = IsFromOtherTemplate == false && pod.GetLabel(RevisionLabel) is not null;
        var isTemplateEdited = workloadFacts.Any(fact => fact.Reverts && fact.IsWithin(TemplatePath));
        var edit = new FieldDifference(Spec, "the template from Git", "the edited template");
        return runsLiveTemplate && isTemplateEdited ? [CreateFact(edit, null, mayRestart) with { AwaitsRevert = true }] : [];
    }

    private IEnumerable<DriftFact> FindEdits(bool mayRestart)
    {
        bool IsTemplateHash(string hash) => Template.Metadata.Annotations?.Contains(new(ObjectLabels.SpecHashAnnotation, hash)) == true;
        if (pod.GetAnnotation(ObjectLabels.SpecHashAnnotation) is { } podHash && !IsTemplateHash(podHash))
        {
            return [DriftFact.CreateNotChecked(Target, "spec", "the pod is waiting for its restart with a new template")];
        }

        var imageEdits = FindEditedImages().Select(image => CreateFact(image, _owners.FindOtherManager(image.Path), mayRestart));
        if (IsFromOtherTemplate == false || WasPromoted)
        {
            return imageEdits;
        }

        // A value that equals the live template is reported for the workload.
        var pathsUnlikeTemplate = FindDifferences(Template.Spec).Select(field => $"{field.Path}");
        var differences = FindDifferences(rendered).IntersectBy(pathsUnlikeTemplate, field => $"{field.Path}").ToList();
        var edits = differences.FindAll(IsCertainEdit).ConvertAll(field => CreateFact(field, null, mayRestart));
        if (differences.Count > 0 && edits.Count == 0)
        {
            const string Reason = "the template has changed, so edits cannot be distinguished from admission";
            return imageEdits.Append(DriftFact.CreateNotChecked(Target, "spec", Reason));
        }

        return imageEdits.Concat(edits);
    }

    /// <summary>
    /// Admission owns no added field and rarely touches a server's arguments, so those differences need no further evidence.
    /// </summary>
    private bool IsCertainEdit(FieldDifference field) =>
        IsFromOtherTemplate == true && (field.Git is null || field.Path.Field == "args" || !HasOtherTemplateChange());

    /// <summary>The pod's creator owns each container's name, and also an image that admission has replaced.</summary>
    private IEnumerable<FieldDifference> FindEditedImages() =>
        from container in pod.Spec.Containers
        join declared in Template.Spec.Containers on container.Name equals declared.Name
        where container.Image != declared.Image
        let path = Spec.WithField("containers").WithItem(container.Name, new JsonObject { ["name"] = container.Name })
        where _owners.FindOtherManager(path.WithField("image")) != _owners.FindOtherManager(path.WithField("name"))
        select new FieldDifference(path.WithField("image"), declared.Image, container.Image);

    private IEnumerable<FieldDifference> FindDifferences(V1PodSpec template)
    {
        var expected = ObjectDrift.ToJson(new V1Pod { Spec = template });
        var actual = ObjectDrift.ToJson(new V1Pod { Spec = pod.Spec });
        var additions =
            from field in _owners.ListForeignFields(expected, actual)
            where !field.Path.Segments.Any(segment => DerivedFields.Contains(segment.Name))
            let templatePath = new FieldPath([.. Spec.WithField("template").Segments, .. field.Path.Segments])
            where AddedSettings.ChangesBehavior(V1StatefulSet.KubeKind, templatePath, field.Live)
            select new FieldDifference(field.Path, null, "set");
        return ObjectComparison.Compare(expected, actual).Concat(additions).Where(field => !IsGenerated(field));
    }

    /// <summary>
    /// Admission appends tolerations, and the DaemonSet controller also sets the affinity. Preferences end with the scheduling.
    /// </summary>
    private bool IsGenerated(FieldDifference field) =>
        field.Path.Segments[1].Name switch
        {
            "affinity" or "tolerations" when workload is V1DaemonSet => true,
            "affinity" => field.Path.Field == "preferredDuringSchedulingIgnoredDuringExecution",
            "tolerations" => field is { Git: JsonArray declared, Live: JsonArray actual }
                && declared.All(item => actual.Any(other => JsonNode.DeepEquals(item, other))),
            var name => GeneratedFields.Contains(name),
        };

    /// <summary>Returns whether the revisions may differ only because the template has gained a field, label or annotation.</summary>
    private bool HasOtherTemplateChange() =>
        workloadFacts.Any(fact => fact.Class is DriftClass.Foreign or DriftClass.Drift && fact.IsWithin(TemplatePath))
        || Template.Metadata.Labels.Any(label => pod.GetLabel(label.Key) != label.Value)
        || Template.Metadata.Annotations?.Any(annotation => pod.GetAnnotation(annotation.Key) != annotation.Value) == true;

    private DriftFact CreateFact(FieldDifference field, FieldActor? actor, bool mayRestart)
    {
        var action = mayRestart ? "The operator restarts the pod" : "To replace the pod, run `gitops-operator restart KIND/NAME`";
        return new(
            Target,
            field.Path.ToString(),
            DriftClass.Drift,
            ValueDisplay.Format(field.Git, field.Live),
            ValueDisplay.Format(field.Live, field.Git),
            actor,
            Reverts: false,
            $"pod {pod.Name()} still runs with the edit. {action}"
        )
        {
            PodToRestart = mayRestart ? pod.Name() : null,
        };
    }
}
