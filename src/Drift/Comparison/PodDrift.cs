using System.Text.Json.Nodes;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Finds the manual edits that a pod still runs with. A pod keeps the template from its creation, and its images are mutable. Admission
/// also changes pods, so only a difference in that template, or an image with another field manager, counts as an edit.
/// </summary>
/// <param name="workloadFacts">The differences between the live workload and Git.</param>
public sealed class PodDrift(V1PodSpec rendered, PodRevision revision, SourceTemplate source, IReadOnlyList<DriftFact> workloadFacts)
{
    internal const string TemplatePath = "spec.template.spec";

    /// <summary>The fields that controllers, the scheduler and the defaults for pods fill in.</summary>
    private static readonly string[] GeneratedFields = ["hostname", "subdomain", "nodeName", "ephemeralContainers"];

    /// <summary>For pods but not for templates, the API server derives these fields from the limits and the container port.</summary>
    private static readonly string[] DerivedFields = ["requests", "hostPort"];

    private static readonly FieldPath Spec = FieldPath.Root.WithField("spec");

    private readonly V1Pod _pod = revision.Pod;
    private readonly FieldOwners _owners = new(revision.Pod.Metadata);

    private string Target => $"Pod/{_pod.Name()}";

    /// <summary>Returns whether the pod was created, its image was edited or its template was applied since the given time.</summary>
    private bool HasChangedSince(DateTimeOffset time)
    {
        var ownApplies = (revision.Workload.Metadata.ManagedFields ?? []).Where(RestoredObject.IsOwnApply);
        return _pod.CreationTimestamp() >= time.UtcDateTime
            || FindEditedImages().Any(image => _owners.FindOtherManager(image.Path)?.Time >= time)
            || ownApplies.Any(entry => entry.Time >= time.UtcDateTime);
    }

    /// <param name="startedAt">Edits from before this time are only reported.</param>
    /// <param name="mayRestart">False if a restart would delete data.</param>
    public IEnumerable<DriftFact> Compare(DateTimeOffset startedAt, bool mayRestart = true)
    {
        var kind = revision.Workload is V1StatefulSet ? V1StatefulSet.KubeKind : V1DaemonSet.KubeKind;
        return FindEdits(mayRestart && HasChangedSince(startedAt))
            .Concat(FindEditBeforeRevert(mayRestart))
            .DistinctBy(fact => fact.Path)
            .Select(fact => fact with { Workload = $"{kind}/{revision.Workload.Name()}" });
    }

    /// <summary>Lets a plan show the restart that follows the revert of the template.</summary>
    private IEnumerable<DriftFact> FindEditBeforeRevert(bool mayRestart)
    {
        var runsLiveTemplate = revision is { IsCurrent: true, Name: not null };
        var isTemplateEdited = workloadFacts.Any(fact => fact.Reverts && fact.IsWithin(TemplatePath));
        var edit = new FieldDifference(Spec, "the template from Git", "the edited template");
        return runsLiveTemplate && isTemplateEdited ? [CreateFact(edit, null, mayRestart) with { AwaitsRevert = true }] : [];
    }

    private IEnumerable<DriftFact> FindEdits(bool mayRestart)
    {
        var imageEdits = FindEditedImages().Select(image => CreateFact(image, _owners.FindOtherManager(image.Path), mayRestart));
        if (revision.IsCurrent || revision.Name is null)
        {
            return imageEdits;
        }

        if (source.Spec is { } template)
        {
            return imageEdits.Concat(FindTemplateEdits(template).Select(field => CreateFact(field, null, mayRestart)));
        }

        var isUnedited = !FindOwnDifferences(ComparePodWith).Any();
        return isUnedited
            ? imageEdits
            : imageEdits.Append(DriftFact.CreateNotChecked(Target, "spec", source.Error ?? "the pod's template has not been read"));
    }

    /// <summary>Omits the values that equal the live template, because they are reported for the workload.</summary>
    private IEnumerable<FieldDifference> FindOwnDifferences(Func<JsonObject, IEnumerable<FieldDifference>> compareWith)
    {
        var pathsUnlikeTemplate = compareWith(ToJson(revision.LiveTemplate.Spec)).Select(field => $"{field.Path}");

        // Preferences end with the scheduling.
        return compareWith(ToJson(rendered))
            .IntersectBy(pathsUnlikeTemplate, field => $"{field.Path}")
            .Where(field => field.Path.Field != "preferredDuringSchedulingIgnoredDuringExecution");
    }

    private IEnumerable<FieldDifference> FindTemplateEdits(V1PodSpec template)
    {
        var actual = ToJson(template);
        return FindOwnDifferences(expected =>
            ObjectComparison.Compare(expected, actual).Concat(FindAdditions(FieldPath.Root, expected, actual))
        );
    }

    private static IEnumerable<FieldDifference> FindAdditions(FieldPath path, JsonNode? expected, JsonNode? actual)
    {
        var isAddedItem = expected is null && path.Segments[^1].Item is not null;
        return actual switch
        {
            JsonObject fields when !isAddedItem => fields.SelectMany(field =>
                FindAdditions(path.WithField(field.Key), expected?[field.Key], field.Value)
            ),
            JsonArray items when ListKeys.IsKeyed(path.Field) => items.OfType<JsonNode>().SelectMany(FindInItem),
            not null when expected is null && ChangesBehavior(path, actual) => [new(path, null, "set")],
            _ => [],
        };

        IEnumerable<FieldDifference> FindInItem(JsonNode item) =>
            ListKeys.FindKey(path.Field, item) is { } key
                ? FindAdditions(path.WithItem(key, item), ListKeys.Find(path.Field, expected as JsonArray ?? [], item), item)
                : [];
    }

    private static bool ChangesBehavior(FieldPath path, JsonNode value) =>
        AddedSettings.ChangesBehavior(V1StatefulSet.KubeKind, new([.. Spec.WithField("template").Segments, .. path.Segments]), value);

    private static JsonObject ToJson(V1PodSpec spec) => ObjectDrift.ToJson(new V1Pod { Spec = spec });

    /// <summary>The pod's creator owns each container's name, and also an image that admission has replaced.</summary>
    private IEnumerable<FieldDifference> FindEditedImages() =>
        from container in _pod.Spec.Containers
        join declared in revision.LiveTemplate.Spec.Containers on container.Name equals declared.Name
        where container.Image != declared.Image
        let path = Spec.WithField("containers").WithItem(container.Name, new JsonObject { ["name"] = container.Name })
        where _owners.FindOtherManager(path.WithField("image")) != _owners.FindOtherManager(path.WithField("name"))
        select new FieldDifference(path.WithField("image"), declared.Image, container.Image);

    /// <summary>A difference proves no edit, but a pod without differences saves the request for its template.</summary>
    private IEnumerable<FieldDifference> ComparePodWith(JsonObject expected)
    {
        var actual = ToJson(_pod.Spec);
        var additions =
            from field in _owners.ListForeignFields(expected, actual)
            where !field.Path.Segments.Any(segment => DerivedFields.Contains(segment.Name))
            where ChangesBehavior(field.Path, field.Live)
            select new FieldDifference(field.Path, null, "set");
        return ObjectComparison.Compare(expected, actual).Concat(additions).Where(field => !IsGenerated(field));
    }

    /// <summary>Admission appends tolerations, and the DaemonSet controller also sets the affinity.</summary>
    private bool IsGenerated(FieldDifference field) =>
        field.Path.Segments[1].Name switch
        {
            "affinity" or "tolerations" when revision.Workload is V1DaemonSet => true,
            "tolerations" => field is { Git: JsonArray declared, Live: JsonArray actual }
                && declared.All(item => actual.Any(other => JsonNode.DeepEquals(item, other))),
            var name => GeneratedFields.Contains(name),
        };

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
            $"pod {_pod.Name()} still runs with the edit. {action}"
        )
        {
            PodToRestart = mayRestart ? _pod.Name() : null,
        };
    }
}
