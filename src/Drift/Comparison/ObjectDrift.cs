using System.Collections.Frozen;
using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Finds the differences between a rendered object and the live object. For each difference, this class determines the cause and the
/// operator's action. It supports any Kubernetes kind and has no side effects.
/// </summary>
public static class ObjectDrift
{
    private const string OlderRenderingAction =
        "set by a different operator version. The value is updated with the next change to the manifest, "
        + "or immediately if the rollout policy is Always";

    private const string AdmissionAction = "accepted: admission changed the operator's own write, so a revert would have no effect";

    /// <summary>The annotation that <c>kubectl rollout restart</c> adds to a pod template.</summary>
    internal const string KubectlRestartAnnotation = "kubectl.kubernetes.io/restartedAt";
    private const string RestartAction =
        "ignored: `kubectl rollout restart` has no effect. Use `gitops-operator restart KIND/NAME` to restart the pods one at a time";

    /// <summary>
    /// The immutable fields of Kubernetes objects. See ValidateStatefulSetUpdate and ValidateServiceUpdate in Kubernetes.
    /// </summary>
    private static readonly FrozenSet<string> ImmutableFields = FrozenSet.Create(
        "StatefulSet spec.volumeClaimTemplates",
        "StatefulSet spec.selector",
        "StatefulSet spec.serviceName",
        "StatefulSet spec.podManagementPolicy",
        "DaemonSet spec.selector",
        "Service spec.clusterIP"
    );

    private static readonly FieldPath TemplatePath = FieldPath.Root.WithField("spec").WithField("template");
    private static readonly FieldPath HashPath = GetAnnotationPath(ObjectLabels.SpecHashAnnotation);
    private static readonly FieldPath TemplateHashPath = GetAnnotationPath(ObjectLabels.SpecHashAnnotation, TemplatePath);

    /// <summary>
    /// The annotations that never trigger an update on their own. The operator refreshes them when it applies another change to the object.
    /// Until then, outdated values are not reported as differences.
    /// </summary>
    private static readonly FrozenSet<string> DeferredAnnotations = new[]
    {
        GetAnnotationPath(ObjectLabels.RepositoryAnnotation),
        GetAnnotationPath(ObjectLabels.PathAnnotation),
        GetAnnotationPath(ObjectLabels.DesiredHashAnnotation),
        GetAnnotationPath(ObjectLabels.DesiredHashAnnotation, TemplatePath),
    }
        .Select(path => path.ToString())
        .ToFrozenSet(StringComparer.Ordinal);

    /// <summary>
    /// The hash annotations that change with every update of the object. They are not reported during an update, because the changed fields
    /// are already reported.
    /// </summary>
    private static readonly FrozenSet<string> HashPaths = new[] { HashPath, TemplateHashPath }
        .Select(path => path.ToString())
        .ToFrozenSet(StringComparer.Ordinal);

    public static DriftFact CreateMissingObjectFact(string target, string action) =>
        new(target, Path: "", DriftClass.Drift, Git: "present", Live: null, Actor: null, Reverts: false, action);

    /// <summary>
    /// Returns true if this operator's field manager owns the spec hash annotation. The check is needed because any client can write the
    /// annotation.
    /// </summary>
    public static bool IsHashOwned(IKubernetesObject<V1ObjectMeta> live) => RestoredObject.IsFromOperator(live, HashPath);

    /// <param name="isManifestUnchanged">
    /// True if the manifest is the same as when the operator last applied the object. In that case, differences that an operator upgrade
    /// caused are deferred until the next change in Git. They remain deferred even if the operator reverts drift in the object (see
    /// <see cref="LastApplied"/>).
    /// </param>
    /// <param name="proposed">The object according to a pending manifest. Edits that it declares are not drift.</param>
    public static ImmutableArray<DriftFact> Compare<T>(T rendered, T live, bool isManifestUnchanged = false, T? proposed = default)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var owners = new FieldOwners(RestoredObject.ListManagersAsBeforeBackup(rendered, live));
        var admissionChanges = AdmissionChanges.Read(live);
        if (!owners.HasOtherManagers && admissionChanges.IsEmpty && TypedComparison.IsSame(rendered, live))
        {
            return [];
        }

        var target = $"{rendered.Kind}/{rendered.Metadata.Name}";
        var gitJson = ToJson(rendered);
        var liveJson = ToJson(live);
        var adoptedEdits = proposed is null ? null : new AdoptedEdits(ToJson(proposed), liveJson, owners);
        DriftFact MarkIfAdopted(DriftFact fact, FieldDifference edit) =>
            fact.Class == DriftClass.Drift && adoptedEdits?.Includes(edit) == true
                ? fact.MarkAsAdopted(adoptedEdits.FindNewValue(edit))
                : fact;

        var differences = ListDifferences(rendered, live, gitJson, liveJson)
            .Select(classified => isManifestUnchanged ? classified with { Fact = MarkIfOlderRendering(classified.Fact) } : classified)
            .Select(classified => classified with { Fact = MarkIfAdopted(classified.Fact, classified.Difference) })
            .ToList();
        var declaredFieldFacts = PlanReverts(differences);
        var injectedItemFacts = admissionChanges
            .FindInjectedItems(gitJson, liveJson)
            .Select(injectedItem => CreateAdmissionFact(target, injectedItem));
        var addedFieldFacts = owners
            .ListForeignFields(gitJson, liveJson)
            .Select(field => MarkIfAdopted(CreateAddedFieldFact(rendered, target, field), new(field.Path, Git: null, field.Live)));
        return [.. declaredFieldFacts, .. injectedItemFacts, .. addedFieldFacts];
    }

    private static IEnumerable<DriftFact> PlanReverts(List<ClassifiedDifference> differences)
    {
        // Do not apply the whole object to revert drift if that would also apply a pending Git change or modify an immutable field.
        var canApplyAll = differences.TrueForAll(classified => AllowsFullApply(classified.Fact));
        return differences
            .Where(classified => !IsPendingHashUpdate(classified.Fact))
            .Select(classified => PlanRevertIfDrift(classified, canApplyAll));
    }

    private static bool AllowsFullApply(DriftFact fact) => fact.Class is DriftClass.Drift or DriftClass.Admission || fact.IsOlderRendering;

    private static DriftFact CreateAddedFieldFact(IKubernetesObject<V1ObjectMeta> rendered, string target, ForeignField field) =>
        AddedSettings.ChangesBehavior(rendered.Kind, field.Path, field.Live)
            ? AddedSettings.CreateFact(rendered, field.Path, field.Actor)
            : CreateForeignFieldFact(target, field.Path.ToString(), field.Actor);

    private static DriftFact MarkIfOlderRendering(DriftFact fact) =>
        fact.Class == DriftClass.Intent ? fact with { IsOlderRendering = true, Action = OlderRenderingAction } : fact;

    private static bool IsPendingHashUpdate(DriftFact fact) =>
        fact is { IsInProgress: true, Live: not null } && HashPaths.Contains(fact.Path);

    private static DriftFact CreateForeignFieldFact(string target, string path, FieldActor actor)
    {
        var action = path.Contains(KubectlRestartAnnotation, StringComparison.Ordinal)
            ? RestartAction
            : "ignored: the manifest does not declare this field";
        return new(target, path, DriftClass.Foreign, Git: null, Live: "set", actor, Reverts: false, action);
    }

    internal static IEnumerable<ClassifiedDifference> ListDifferences<T>(T rendered, T live, JsonObject gitJson, JsonObject liveJson)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var owners = new FieldOwners(RestoredObject.ListManagersAsBeforeBackup(rendered, live));
        var admissionChanges = AdmissionChanges.Read(live);
        var target = $"{rendered.Kind}/{rendered.Metadata.Name}";

        // The operator owns the hash of a pod that it has kept, but an expected pod has no hash.
        bool? isOutdated = live is not V1Pod && IsHashOwned(live) ? HasOutdatedHash(rendered, live, gitJson, liveJson) : null;

        DriftFact CreateFact(FieldDifference difference) =>
            admissionChanges.Includes(difference)
                ? CreateAdmissionFact(target, difference)
                : CreateClassifiedFact(target, rendered.Kind, difference, owners, isOutdated);

        Func<FieldPath, bool>? isOwnedAsWholeByOthers = owners.HasOtherManagers ? owners.IsOwnedAsWholeByOthers : null;
        return ObjectComparison
            .Compare(gitJson, liveJson, isOwnedAsWholeByOthers)
            .Where(difference => !IsDeferredAnnotation(difference, live))
            .Select(difference => new ClassifiedDifference(difference, CreateFact(difference)));
    }

    private static bool HasOutdatedHash<T>(T rendered, T live, JsonObject gitJson, JsonObject liveJson)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        if (live.GetAnnotation(ObjectLabels.SpecHashAnnotation) != rendered.GetAnnotation(ObjectLabels.SpecHashAnnotation))
        {
            return true;
        }

        return RestoredObject.IsFromOperator(live, TemplateHashPath) && GetTemplateHash(gitJson) != GetTemplateHash(liveJson);
    }

    /// <summary>
    /// Returns the pod that a workload is expected to create, with labels but no spec. <see cref="PodDrift"/> compares the spec.
    /// </summary>
    public static V1Pod CreateExpectedPod(IKubernetesObject<V1ObjectMeta> workload, string name) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new V1ObjectMeta
            {
                Name = name,
                NamespaceProperty = workload.Metadata.NamespaceProperty,
                Labels = PodRevision.FindTemplate(workload)!.Metadata.Labels,
            },
        };

    /// <param name="isOutdated">
    /// True if the desired object has changed after the operator last applied it. Null if the operator cannot determine this, because
    /// another field manager changed the spec hash annotation.
    /// </param>
    private static DriftFact CreateClassifiedFact(
        string target,
        string kind,
        FieldDifference difference,
        FieldOwners owners,
        bool? isOutdated
    )
    {
        var path = difference.Path.ToString();

        // A removed field has no owner, even if a manager owns its parent or siblings.
        var actor = difference.Live is null ? null : owners.FindOtherManager(difference.Path);
        var isOwnedByOperator = difference.Live is not null && owners.IsOwned(difference.Path);
        var mayHaveChangedInGit = isOutdated ?? isOwnedByOperator;

        // After Git has adopted an edit, the editor and the operator both own the field.
        var isSharedValue = isOwnedByOperator && (difference.Live is JsonValue || difference.Path.Field == "args");
        var isPendingGitChange = (actor is null || isSharedValue) && mayHaveChangedInGit;
        var @class = Classify(kind, difference.Path, isPendingGitChange);
        var action = @class switch
        {
            DriftClass.Immutable => "not corrected: the field is immutable",
            DriftClass.Intent => "applied as part of the pending change to the manifest",
            _ => DriftFact.RevertAction,
        };
        var gitText = ValueDisplay.Format(difference.Git, difference.Live);
        var liveText = ValueDisplay.Format(difference.Live, difference.Git);
        return new(target, path, @class, gitText, liveText, actor, Reverts: false, action);
    }

    private static DriftClass Classify(string kind, FieldPath path, bool isPendingGitChange)
    {
        if (IsImmutable(kind, path))
        {
            return DriftClass.Immutable;
        }

        return isPendingGitChange ? DriftClass.Intent : DriftClass.Drift;
    }

    internal static bool IsImmutable(string kind, FieldPath path) =>
        ImmutableFields.Any(field => $"{kind} {path}".StartsWith(field, StringComparison.Ordinal));

    private static DriftFact CreateAdmissionFact(string target, FieldDifference difference) =>
        new(
            target,
            difference.Path.ToString(),
            DriftClass.Admission,
            ValueDisplay.Format(difference.Git, difference.Live),
            ValueDisplay.Format(difference.Live, difference.Git),
            Actor: null,
            Reverts: false,
            AdmissionAction
        );

    private static DriftFact PlanRevertIfDrift(ClassifiedDifference classified, bool canApplyAll)
    {
        var (difference, fact) = classified;
        if (fact.Class != DriftClass.Drift)
        {
            return fact;
        }

        if (canApplyAll)
        {
            return fact with { Reverts = true };
        }

        if (CanPatchIndividually(difference.Path) && !HashPaths.Contains(fact.Path))
        {
            return fact with
            {
                Reverts = true,
                RevertsByPatch = true,
                Action = "only this field is reverted. The rest of the object is updated later, with the pending change",
            };
        }

        return fact with
        {
            Action = "will be reverted the next time the operator applies the whole object",
        };
    }

    /// <summary>
    /// Returns true if a field can be patched individually. Fields in the pod template are excluded, because the template takes effect as a
    /// whole. List items are excluded, because an item's merge key may have changed after the operator last applied the item.
    /// </summary>
    private static bool CanPatchIndividually(FieldPath path) =>
        path.Segments.All(segment => segment.Item is null) && path.Segments is not [{ Name: "spec" }, { Name: "template" }, ..];

    private static bool IsDeferredAnnotation(FieldDifference difference, IKubernetesObject<V1ObjectMeta> live) =>
        DeferredAnnotations.Contains(difference.Path.ToString()) && RestoredObject.IsFromOperator(live, difference.Path);

    /// <summary>
    /// Returns the spec hash annotation of the pod template. If only pod annotations have changed, this hash can differ even though the
    /// object's own hash is the same.
    /// </summary>
    private static string? GetTemplateHash(JsonObject item) => GetHash(item["spec"]?["template"]);

    private static string? GetHash(JsonNode? item) => item?["metadata"]?["annotations"]?[ObjectLabels.SpecHashAnnotation]?.ToString();

    internal static bool HaveSameHashes(JsonObject git, JsonObject live) =>
        GetHash(git) is { } hash && hash == GetHash(live) && GetTemplateHash(git) == GetTemplateHash(live);

    private static FieldPath GetAnnotationPath(string key, FieldPath? parent = null) =>
        (parent ?? FieldPath.Root).WithField("metadata").WithField("annotations").WithField(key);

    internal static JsonObject ToJson(object item) => JsonNode.Parse(KubernetesJson.Serialize(item))!.AsObject();
}
