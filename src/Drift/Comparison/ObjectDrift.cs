using System.Collections.Frozen;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Finds the differences between a rendered object and the live object. For each difference, this class determines the cause and the
/// operator's action. It supports any Kubernetes kind and has no side effects.
/// </summary>
public static class ObjectDrift
{
    private const string OlderRenderingAction =
        "set by a different operator version. The value is updated with the next change in Git, "
        + "or immediately if the rollout policy is Always";

    private const string AdmissionAction = "accepted: admission changed the operator's own write, so a revert would have no effect";

    /// <summary>The annotation that <c>kubectl rollout restart</c> adds to a pod template.</summary>
    private const string KubectlRestart = "kubectl.kubernetes.io/restartedAt";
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

    private static readonly FieldPath Template = FieldPath.Root.WithField("spec").WithField("template");
    private static readonly FieldPath HashPath = GetAnnotationPath(ObjectLabels.SpecHashAnnotation);
    private static readonly FieldPath TemplateHashPath = GetAnnotationPath(ObjectLabels.SpecHashAnnotation, Template);

    /// <summary>
    /// The annotations that never trigger an update on their own. The operator refreshes them when it applies another change to the object.
    /// Until then, outdated values are not reported as differences.
    /// </summary>
    private static readonly FrozenSet<string> DeferredAnnotations = new[]
    {
        GetAnnotationPath(ObjectLabels.RepositoryAnnotation),
        GetAnnotationPath(ObjectLabels.PathAnnotation),
        GetAnnotationPath(ObjectLabels.DesiredHashAnnotation),
        GetAnnotationPath(ObjectLabels.DesiredHashAnnotation, Template),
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

    public static DriftFact DescribeMissing(string target, string action) =>
        new(target, "", DriftClass.Drift, "present", null, null, Reverts: false, action);

    /// <summary>
    /// Returns true if this operator's field manager owns the spec hash annotation. The check is needed because any client can write the
    /// annotation.
    /// </summary>
    public static bool IsHashOwned(IKubernetesObject<V1ObjectMeta> live) => RestoredObject.IsFromOperator(live, HashPath);

    /// <param name="sameDesired">
    /// True if the manifest is the same as when the operator last applied the object. In that case, differences that an operator upgrade
    /// caused are deferred until the next change in Git. They remain deferred even if the operator reverts drift in the object (see
    /// <see cref="LastApplied"/>).
    /// </param>
    public static ImmutableArray<DriftFact> Compare<T>(T rendered, T live, bool sameDesired = false)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var owners = new FieldOwners(RestoredObject.ListManagers(rendered, live));
        var admission = AdmissionChanges.Read(live);
        if (!owners.HasOtherManagers && admission.IsEmpty && TypedComparison.IsSame(rendered, live))
        {
            return [];
        }

        var target = $"{rendered.Kind}/{rendered.Metadata.Name}";
        var git = ToJson(rendered);
        var liveJson = ToJson(live);
        var differences = ListDifferences(rendered, live, git, liveJson)
            .Select(pair => (pair.Difference, Fact: sameDesired ? MarkIfOlderRendering(pair.Fact) : pair.Fact))
            .ToList();

        // Do not apply the whole object to revert drift if that would also apply a pending Git change or modify an immutable field.
        var canApplyAll = differences.TrueForAll(pair =>
            pair.Fact.Class is DriftClass.Drift or DriftClass.Admission || pair.Fact.IsOlderRendering
        );
        return
        [
            .. differences
                .Where(pair => !IsPendingHashUpdate(pair.Fact))
                .Select(pair => pair.Fact.Class == DriftClass.Drift ? PlanRevert(pair, canApplyAll) : pair.Fact),
            .. admission.FindInjectedItems(git, liveJson).Select(item => DescribeAdmission(target, item)),
            .. owners.ListForeignFields(git, liveJson).Select(DescribeAddition),
        ];

        DriftFact DescribeAddition((FieldPath Path, JsonNode Live, FieldActor Actor) foreign) =>
            AddedSettings.ChangesBehavior(rendered.Kind, foreign.Path, foreign.Live)
                ? AddedSettings.CreateFact(rendered, foreign.Path, foreign.Actor)
                : DescribeForeign(target, foreign.Path.ToString(), foreign.Actor);
    }

    private static DriftFact MarkIfOlderRendering(DriftFact fact) =>
        fact.Class == DriftClass.Intent ? fact with { IsOlderRendering = true, Action = OlderRenderingAction } : fact;

    private static bool IsPendingHashUpdate(DriftFact fact) =>
        fact is { IsInProgress: true, Live: not null } && HashPaths.Contains(fact.Path);

    private static DriftFact DescribeForeign(string target, string path, FieldActor actor)
    {
        var action = path.Contains(KubectlRestart, StringComparison.Ordinal) ? RestartAction : "ignored: Git does not declare this field";
        return new(target, path, DriftClass.Foreign, null, "set", actor, Reverts: false, action);
    }

    internal static IEnumerable<(FieldDifference Difference, DriftFact Fact)> ListDifferences<T>(
        T rendered,
        T live,
        JsonObject git,
        JsonObject liveJson
    )
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var owners = new FieldOwners(RestoredObject.ListManagers(rendered, live));
        var admission = AdmissionChanges.Read(live);
        var target = $"{rendered.Kind}/{rendered.Metadata.Name}";
        var hasOtherHash = live.GetAnnotation(ObjectLabels.SpecHashAnnotation) != rendered.GetAnnotation(ObjectLabels.SpecHashAnnotation);
        bool HasOtherTemplate() =>
            RestoredObject.IsFromOperator(live, TemplateHashPath) && GetTemplateHash(git) != GetTemplateHash(liveJson);
        bool? isOutdated = IsHashOwned(live) ? hasOtherHash || HasOtherTemplate() : null;
        return ObjectComparison
            .Compare(git, liveJson, owners.HasOtherManagers ? owners.IsForeignAtomic : null)
            .Where(difference => !IsDeferred(difference, live))
            .Select(difference => (difference, DescribeDifference(difference)));

        DriftFact DescribeDifference(FieldDifference difference) =>
            admission.Includes(difference)
                ? DescribeAdmission(target, difference)
                : Classify(target, rendered.Kind, difference, owners, isOutdated);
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
    private static DriftFact Classify(string target, string kind, FieldDifference difference, FieldOwners owners, bool? isOutdated)
    {
        var path = difference.Path.ToString();

        // A removed field has no owner, even if a manager owns its parent or siblings.
        var actor = difference.Live is null ? null : owners.FindOtherManager(difference.Path);
        var isOwnValue = difference.Live is not null && owners.IsOwned(difference.Path);
        var isFromGit = actor is null && (isOutdated ?? isOwnValue);
        var mutableClass = isFromGit ? DriftClass.Intent : DriftClass.Drift;
        var @class = IsImmutable(kind, difference.Path) ? DriftClass.Immutable : mutableClass;
        var action = @class switch
        {
            DriftClass.Immutable => "not corrected: the field is immutable",
            DriftClass.Intent => "applied as part of the pending change from Git",
            _ => "reverted",
        };
        var gitText = ValueDisplay.Format(difference.Git, difference.Live);
        var liveText = ValueDisplay.Format(difference.Live, difference.Git);
        return new(target, path, @class, gitText, liveText, actor, Reverts: false, action);
    }

    internal static bool IsImmutable(string kind, FieldPath path) =>
        ImmutableFields.Any(field => $"{kind} {path}".StartsWith(field, StringComparison.Ordinal));

    private static DriftFact DescribeAdmission(string target, FieldDifference difference) =>
        new(
            target,
            difference.Path.ToString(),
            DriftClass.Admission,
            ValueDisplay.Format(difference.Git, difference.Live),
            ValueDisplay.Format(difference.Live, difference.Git),
            null,
            Reverts: false,
            AdmissionAction
        );

    private static DriftFact PlanRevert((FieldDifference Difference, DriftFact Fact) drift, bool canApplyAll)
    {
        if (canApplyAll)
        {
            return drift.Fact with { Reverts = true };
        }

        if (CanRevertAlone(drift.Difference.Path) && !HashPaths.Contains(drift.Fact.Path))
        {
            return drift.Fact with
            {
                Reverts = true,
                RevertsByPatch = true,
                Action = "only this field is reverted. The rest of the object is updated later, with the pending change",
            };
        }

        return drift.Fact with
        {
            Action = "will be reverted the next time the operator applies the whole object",
        };
    }

    /// <summary>
    /// Returns true if a field can be patched individually. Fields in the pod template are excluded, because the template takes effect as a
    /// whole. List items are excluded, because an item's merge key may have changed after the operator last applied the item.
    /// </summary>
    private static bool CanRevertAlone(FieldPath path) =>
        path.Segments.All(segment => segment.Item is null) && path.Segments is not [{ Name: "spec" }, { Name: "template" }, ..];

    private static bool IsDeferred(FieldDifference difference, IKubernetesObject<V1ObjectMeta> live) =>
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
