using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Finds the manual edits that a pod still runs with. A pod keeps the template from its creation, and its images are mutable. Admission
/// also changes pods, so only a difference in that template, or an image with another field manager, counts as an edit.
/// </summary>
/// <param name="workloadFacts">The differences between the live workload and Git.</param>
public sealed class PodDrift(
    V1PodSpec rendered,
    PodRevision revision,
    SourceTemplate originalTemplate,
    IReadOnlyList<DriftFact> workloadFacts
)
{
    internal const string TemplatePath = "spec.template.spec";

    /// <summary>The fields that controllers, the scheduler and the defaults for pods fill in.</summary>
    private static readonly string[] GeneratedFields = ["hostname", "subdomain", "nodeName", "ephemeralContainers"];

    /// <summary>For pods but not for templates, the API server derives these fields from the limits and the container port.</summary>
    private static readonly string[] DerivedFields = ["requests", "hostPort"];

    private static readonly FieldPath SpecPath = FieldPath.Root.WithField("spec");

    private readonly V1Pod _pod = revision.Pod;
    private readonly FieldOwners _owners = new(revision.Pod.Metadata);

    private string Target => $"Pod/{_pod.Name()}";

    /// <summary>Returns whether the pod was created, its image was edited or its template was applied since the given time.</summary>
    private bool HasChangedSince(DateTimeOffset cutoff)
    {
        var operatorApplyEntries = (revision.Workload.Metadata.ManagedFields ?? []).Where(RestoredObject.IsOperatorApplyEntry);
        return _pod.CreationTimestamp() >= cutoff.UtcDateTime
            || FindImageEdits().Any(imageEdit => _owners.FindOtherManager(imageEdit.Path)?.Time >= cutoff)
            || operatorApplyEntries.Any(entry => entry.Time >= cutoff.UtcDateTime);
    }

    /// <param name="restartCutoff">Edits from before this time are only reported.</param>
    /// <param name="mayRestart">False if a restart would delete data.</param>
    public IEnumerable<DriftFact> FindDrift(DateTimeOffset restartCutoff, bool mayRestart = true)
    {
        var workloadKind = revision.Workload is V1StatefulSet ? V1StatefulSet.KubeKind : V1DaemonSet.KubeKind;
        var shouldRestartForEdits = mayRestart && HasChangedSince(restartCutoff);
        return FindEdits(shouldRestartForEdits)
            .Concat(FindEditAwaitingTemplateRevert(mayRestart))
            .DistinctBy(fact => fact.Path)
            .Select(fact => fact with { Workload = $"{workloadKind}/{revision.Workload.Name()}" });
    }

    /// <summary>Lets a plan show the restart that follows the revert of the template.</summary>
    private IEnumerable<DriftFact> FindEditAwaitingTemplateRevert(bool mayRestart)
    {
        var runsLiveTemplate = revision is { IsCurrent: true, Name: not null };
        var isTemplateEdited = workloadFacts.Any(fact => fact.Reverts && fact.IsWithin(TemplatePath));
        if (!runsLiveTemplate || !isTemplateEdited)
        {
            return [];
        }

        var edit = new FieldDifference(SpecPath, Git: "the template from the manifest", Live: "the edited template");
        return [CreateFact(edit, actor: null, mayRestart) with { AwaitsRevert = true }];
    }

    private IEnumerable<DriftFact> FindEdits(bool mayRestart)
    {
        var imageEdits = FindImageEdits().Select(edit => CreateFact(edit, _owners.FindOtherManager(edit.Path), mayRestart));
        if (revision.IsCurrent || revision.Name is null)
        {
            return imageEdits;
        }

        if (originalTemplate.Template?.Spec is { } originalSpec)
        {
            var templateEdits = FindTemplateEdits(originalSpec).Select(difference => CreateFact(difference, actor: null, mayRestart));
            return imageEdits.Concat(templateEdits);
        }

        var mayBeEdited = FindPodOnlyDifferences(ComparePodWith).Any();
        if (!mayBeEdited)
        {
            return imageEdits;
        }

        var reason = originalTemplate.Error ?? "the pod's template has not been read";
        return imageEdits.Append(DriftFact.CreateNotChecked(Target, "spec", reason));
    }

    /// <summary>Omits the values that equal the live template, because they are reported for the workload.</summary>
    private IEnumerable<FieldDifference> FindPodOnlyDifferences(Func<JsonObject, IEnumerable<FieldDifference>> comparePodWith)
    {
        var differencesFromLiveTemplate = comparePodWith(ToJson(revision.LiveTemplate.Spec));
        var differencesFromGit = comparePodWith(ToJson(rendered));
        var pathsUnlikeLiveTemplate = differencesFromLiveTemplate.Select(difference => difference.Path.ToString());

        // Preferences end with the scheduling.
        return differencesFromGit
            .IntersectBy(pathsUnlikeLiveTemplate, difference => difference.Path.ToString())
            .Where(difference => difference.Path.Field != "preferredDuringSchedulingIgnoredDuringExecution")
            .Where(difference => !ServerFlags.AreReordered(difference));
    }

    private IEnumerable<FieldDifference> FindTemplateEdits(V1PodSpec template)
    {
        var templateJson = ToJson(template);

        IEnumerable<FieldDifference> CompareTemplateWith(JsonObject expected) =>
            ObjectComparison.Compare(expected, templateJson).Concat(FindAdditions(FieldPath.Root, expected, templateJson));

        return FindPodOnlyDifferences(CompareTemplateWith);
    }

    private static IEnumerable<FieldDifference> FindAdditions(FieldPath path, JsonNode? expected, JsonNode? actual)
    {
        var isAddedListItem = expected is null && path.Segments[^1].Item is not null;
        if (actual is JsonObject actualFields && !isAddedListItem)
        {
            return actualFields.SelectMany(field => FindAdditions(path.WithField(field.Key), expected?[field.Key], field.Value));
        }

        if (actual is JsonArray actualItems && ListKeys.IsKeyed(path.Field))
        {
            var expectedItems = expected as JsonArray ?? [];
            return actualItems.OfType<JsonNode>().SelectMany(actualItem => FindAdditionsInListItem(path, expectedItems, actualItem));
        }

        var isAddedSetting = expected is null && actual is not null && ChangesBehavior(path, actual);
        return isAddedSetting ? [new FieldDifference(path, Git: null, Live: "set")] : [];
    }

    private static IEnumerable<FieldDifference> FindAdditionsInListItem(FieldPath listPath, JsonArray expectedItems, JsonNode actualItem)
    {
        var itemKey = ListKeys.FindKey(listPath.Field, actualItem);
        if (itemKey is null)
        {
            return [];
        }

        var expectedItem = ListKeys.FindMatchingItem(listPath.Field, expectedItems, actualItem);
        return FindAdditions(listPath.WithItem(itemKey, actualItem), expectedItem, actualItem);
    }

    private static bool ChangesBehavior(FieldPath pathInPod, JsonNode value)
    {
        var pathInWorkload = new FieldPath([.. SpecPath.WithField("template").Segments, .. pathInPod.Segments]);
        return AddedSettings.ChangesBehavior(V1StatefulSet.KubeKind, pathInWorkload, value);
    }

    private static JsonObject ToJson(V1PodSpec spec) => ObjectDrift.ToJson(new V1Pod { Spec = spec });

    /// <summary>The pod's creator owns each container's name, and also an image that admission has replaced.</summary>
    private IEnumerable<FieldDifference> FindImageEdits()
    {
        var containersWithTemplateImage = _pod.Spec.Containers.Join(
            revision.LiveTemplate.Spec.Containers,
            podContainer => podContainer.Name,
            templateContainer => templateContainer.Name,
            (podContainer, templateContainer) => (podContainer, templateContainer.Image)
        );
        foreach (var (container, templateImage) in containersWithTemplateImage)
        {
            if (container.Image == templateImage)
            {
                continue;
            }

            var containerPath = SpecPath.WithField("containers").WithItem(container.Name, new JsonObject { ["name"] = container.Name });
            var imagePath = containerPath.WithField("image");
            var imageManager = _owners.FindOtherManager(imagePath);
            var podCreator = _owners.FindOtherManager(containerPath.WithField("name"));
            if (imageManager != podCreator)
            {
                yield return new FieldDifference(imagePath, templateImage, container.Image);
            }
        }
    }

    /// <summary>A difference proves no edit, but a pod without differences saves the request for its template.</summary>
    private IEnumerable<FieldDifference> ComparePodWith(JsonObject expected)
    {
        var podJson = ToJson(_pod.Spec);
        var additions = _owners
            .ListForeignFields(expected, podJson)
            .Where(field => !IsDerivedField(field.Path) && ChangesBehavior(field.Path, field.Live))
            .Select(field => new FieldDifference(field.Path, Git: null, Live: "set"));
        return ObjectComparison.Compare(expected, podJson).Concat(additions).Where(difference => !IsCausedByKubernetes(difference));
    }

    private static bool IsDerivedField(FieldPath path) => path.Segments.Any(segment => DerivedFields.Contains(segment.Name));

    /// <summary>Admission appends tolerations, and the DaemonSet controller also sets the affinity.</summary>
    private bool IsCausedByKubernetes(FieldDifference difference)
    {
        var specFieldName = difference.Path.Segments[1].Name;
        return specFieldName switch
        {
            "affinity" or "tolerations" when revision.Workload is V1DaemonSet => true,
            "tolerations" => HasAllGitItems(difference),
            _ => GeneratedFields.Contains(specFieldName),
        };
    }

    private static bool HasAllGitItems(FieldDifference difference) =>
        difference is { Git: JsonArray gitItems, Live: JsonArray liveItems }
        && gitItems.All(gitItem => ContainsEqualItem(liveItems, gitItem));

    private static bool ContainsEqualItem(JsonArray items, JsonNode? expectedItem) =>
        items.Any(item => JsonNode.DeepEquals(expectedItem, item));

    private DriftFact CreateFact(FieldDifference difference, FieldActor? actor, bool mayRestart)
    {
        var action = mayRestart ? "The operator restarts the pod" : "To replace the pod, run `gitops-operator restart KIND/NAME`";
        return new(
            Target,
            difference.Path.ToString(),
            DriftClass.Drift,
            ValueDisplay.Format(difference.Git, difference.Live),
            ValueDisplay.Format(difference.Live, difference.Git),
            actor,
            Reverts: false,
            $"pod {_pod.Name()} still runs with the edit. {action}"
        )
        {
            PodToRestart = mayRestart ? _pod.Name() : null,
        };
    }
}
