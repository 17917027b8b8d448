using System.Runtime.CompilerServices;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// The digests of a manifest's desired state, as a whole and for each field. Suspending or resuming a cluster changes neither. A list or a
/// selected resource counts as one field, because inserting an item changes the path of every later item.
/// </summary>
internal sealed class ManifestDigest
{
    /// <summary>The maximum number of edits that one commit adds to the rollout record for one cluster.</summary>
    private const int MaxEdits = 200;

    private const string Absent = "-";

    private const string HibernatePath = "spec.hibernate";

    private static readonly string HibernateField = ContentDigest.Compute([HibernatePath]);

    private static readonly ConditionalWeakTable<ClusterManifest, ManifestDigest> Cache = [];

    private readonly ClusterManifest _manifest;

    private ManifestDigest(ClusterManifest manifest)
    {
        _manifest = manifest;
        Spec = ComputeDigest(DesiredFields);
    }

    /// <summary>The digest of the whole spec. Stored records contain this digest, so its computation must not change.</summary>
    public string Spec { get; }

    /// <summary>The value of the tombstone annotation, or null if the manifest does not request a deletion.</summary>
    public string? Tombstone => _manifest.Annotations.GetValueOrDefault(ClusterManifest.TombstoneAnnotation);

    /// <summary>True if the manifest hibernates or deletes the cluster. Such a cluster converges without running any member.</summary>
    private bool StopsMembers => Tombstone is not null || IsHibernating;

    private bool IsHibernating => bool.TryParse(_manifest.Fields.GetValueOrDefault(HibernatePath), out var isSet) && isSet;

    private IEnumerable<KeyValuePair<string, string>> DesiredFields =>
        _manifest.DesiredFields.Where(entry => !ClusterManifest.IsSuspendField(entry.Key));

    private IEnumerable<KeyValuePair<string, string>> OwnFields => _manifest.DesiredFields.Where(entry => !IsInResource(entry.Key));

    private Dictionary<string, string> ValueDigestsByField =>
        field ??= DesiredFields
            .GroupBy(entry => GetFieldName(entry.Key))
            .ToDictionary(group => ContentDigest.Compute([group.Key]), group => ComputeDigest(group)[..8]);

    private string SpecWithoutWording => field ??= ComputeDigest(DesiredFields.Where(entry => !_manifest.IsWording(entry.Key)));

    private HashSet<string> ListFieldDigests =>
        field ??= [.. DesiredFields.Select(entry => entry.Key).Where(IsInList).Select(path => ContentDigest.Compute([GetFieldName(path)]))];

    public static ManifestDigest FromManifest(ClusterManifest manifest) => Cache.GetValue(manifest, static key => new(key));

    public bool HasEdit(FieldEdit edit) =>
        edit.Value == (edit.IsEntireSpec ? Spec : ValueDigestsByField.GetValueOrDefault(edit.Field, Absent));

    /// <summary>Returns whether running the manifest tests an edit. A cluster without members can test only its hibernation.</summary>
    public bool CanTestEdit(FieldEdit edit)
    {
        if (!HasEdit(edit))
        {
            return false;
        }

        return !StopsMembers || edit.Field == HibernateField;
    }

    /// <summary>Returns whether a field is a list or a selected resource, and has another value than in another manifest.</summary>
    public bool HasDifferentList(string fieldDigest, ManifestDigest? other)
    {
        if (!ListFieldDigests.Contains(fieldDigest))
        {
            return false;
        }

        return other is null || !other.HasEdit(new FieldEdit(fieldDigest, ValueDigestsByField[fieldDigest]));
    }

    /// <summary>Returns the value of a field if <see cref="HasDifferentList"/> is true for it. Otherwise, returns null.</summary>
    public string? FindDifferentList(string fieldDigest, ManifestDigest? other) =>
        HasDifferentList(fieldDigest, other) ? ValueDigestsByField[fieldDigest] : null;

    /// <summary>Returns whether Git defines a resource, named <c>KIND NAMESPACE/NAME</c>, that the manifest may select.</summary>
    public bool HasResource(string name) => ValueDigestsByField.ContainsKey(ContentDigest.Compute([name]));

    /// <summary>Returns whether two manifests have the same spec, tombstone and approvals, apart from their selected resources.</summary>
    public bool EqualsExceptForResources(ManifestDigest other) => HasSameAuthorizations(other) && HasSameOwnFields(other);

    public bool HasSameOwnFields(ManifestDigest other) => OwnFields.SequenceEqual(other.OwnFields);

    public bool HasSameResource(string name, ManifestDigest other)
    {
        var key = ContentDigest.Compute([name]);
        return ValueDigestsByField.GetValueOrDefault(key) == other.ValueDigestsByField.GetValueOrDefault(key);
    }

    /// <summary>Returns whether two manifests have the same spec and resources, apart from the annotations of alerts.</summary>
    public bool EqualsExceptForWording(ManifestDigest other) => SpecWithoutWording == other.SpecWithoutWording;

    public bool UndoesEdit(FieldEdit edit) => edit.Replaces is { } value && HasEdit(new(edit.Field, value));

    public bool HasApprovalMissingFrom(ManifestDigest other) => _manifest.Approvals.Except(other._manifest.Approvals).Any();

    public bool HasSameAuthorizations(ManifestDigest other) =>
        Tombstone == other.Tombstone && _manifest.Approvals.SequenceEqual(other._manifest.Approvals);

    /// <param name="previousManifest">The previous manifest, or null if it is unknown. In that case, every field counts as edited.</param>
    public ImmutableArray<FieldEdit> ListEditsSince(ManifestDigest? previousManifest)
    {
        if (previousManifest?.Spec == Spec)
        {
            return [];
        }

        var previousFields = previousManifest?.ValueDigestsByField.Keys.AsEnumerable() ?? [];
        var edits = ValueDigestsByField
            .Keys.Union(previousFields)
            .Select(name => new FieldEdit(name, ValueDigestsByField.GetValueOrDefault(name, Absent)))
            .Where(edit => previousManifest is null || !previousManifest.HasEdit(edit))
            .ToImmutableArray();
        return edits.Length <= MaxEdits ? edits : [new(FieldEdit.EntireSpec, Spec)];
    }

    private static string ComputeDigest(IEnumerable<KeyValuePair<string, string>> fields) =>
        ContentDigest.Compute(fields.SelectMany(entry => new[] { entry.Key, entry.Value }));

    /// <summary>The paths of a selected resource have the form <c>KIND NAMESPACE/NAME PATH</c>.</summary>
    private static bool IsInResource(string path) => char.IsUpper(path[0]);

    private static string GetFieldName(string path)
    {
        if (IsInResource(path) && path.Split(' ', 3) is [var kind, var resourceName, _])
        {
            return $"{kind} {resourceName}";
        }

        var pathWithoutListIndex = path.Split('[', 2)[0];
        return pathWithoutListIndex;
    }

    private static bool IsInList(string path) => GetFieldName(path) != path;
}
