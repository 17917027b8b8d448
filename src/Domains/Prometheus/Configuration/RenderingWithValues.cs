using System.Net;
using System.Security.Cryptography;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Selection;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// A configuration rendered with the values of Secrets and ConfigMaps in the cluster. If a monitor refers to a missing value, the monitor
/// keeps its last known good version for a few minutes. After that, the monitor is skipped, as in prometheus-operator. If the Prometheus
/// resource itself refers to a missing value, the configuration cannot be used.
/// </summary>
/// <param name="RedactedConfiguration">The configuration with Secret values masked, for display to users.</param>
/// <param name="Assets">The certificate and key files, keyed by file name.</param>
/// <param name="MissingValuesMessage">A description of the required values that are missing, or null if all are available.</param>
internal sealed record RenderingWithValues(
    RenderingResult Result,
    ConfigMapping? RedactedConfiguration,
    ImmutableSortedDictionary<string, string> Assets,
    string? MissingValuesMessage
)
{
    /// <summary>
    /// The Secret and ConfigMap values that the Prometheus resource itself refers to, keyed by <see cref="ValueReference.StoredName"/>.
    /// </summary>
    public ImmutableSortedDictionary<string, string> OwnValues { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    private const int MaxParallelReads = 8;

    /// <exception cref="KubernetesCallException">A request to read a Secret or ConfigMap failed.</exception>
    public static async Task<RenderingWithValues> RenderAsync(
        RenderingInput input,
        IReferencedObjects? objectReader,
        PrometheusLedger ledger,
        CancellationToken cancellationToken
    )
    {
        var fragments = ListFragments(input);
        var placeholderRendering = PrometheusConfiguration.Render(input with { Values = ReferencedValues.Placeholders });
        ImmutableArray<ValueUse> configUses =
        [
            .. placeholderRendering.Uses,
            .. fragments.Select(fragment => fragment.Use),
            .. ConfigurationVariables.FindUses(input),
        ];

        // While the last known good Prometheus settings are in use, the operator does not create or change pods. Secret values that are
        // needed only to start a pod may therefore be missing.
        var mayCreatePods = input.OwnValues is null;
        var webConfig = mayCreatePods ? PrometheusServer.RenderWebConfig(input.Spec) : null;
        var webUses = webConfig?.Entries.Select(mount => CreateMountUse(input.Namespace, mount)) ?? [];
        var thanosUses = mayCreatePods ? ThanosBlocks.ListSecretUses(input.Spec, input.Namespace) : [];
        ImmutableArray<ValueUse> allUses = [.. configUses, .. webUses, .. thanosUses];

        var referringMonitorNames = allUses.Select(use => FindMonitorName(use.JobName)).OfType<string>().ToHashSet();
        EndGracePeriodsOfOtherResources(ledger, referringMonitorNames);
        if (objectReader is null || allUses.IsEmpty)
        {
            return CreateWithoutValues(input, placeholderRendering);
        }

        var (values, forbiddenReferences) = await ReadValuesAsync(allUses, input.OwnValues, objectReader, cancellationToken);
        var requiredUses = allUses.Where(use => IsRequired(use, fragments));
        var missingValuesByMonitor = GroupMissingValuesByMonitor(requiredUses, values, forbiddenReferences);
        TrackReferencesOfMonitors(ledger, referringMonitorNames, missingValuesByMonitor);

        var missingValuesWithoutMonitor = missingValuesByMonitor[null];
        var keyPairError = webConfig?.FindKeyPairError(input.Namespace, entry => values.Find(ToReference(input.Namespace, entry)));
        var missingValuesMessage = JoinValueErrors(missingValuesWithoutMonitor, keyPairError);
        var rendering = RenderWithValues(ledger.WithUsableMonitors(input), values, fragments);
        return rendering with { MissingValuesMessage = missingValuesMessage, OwnValues = CollectPrometheusValues(configUses, values) };
    }

    private static ImmutableArray<Fragment> ListFragments(RenderingInput input) =>
        [.. RenderingInput.FragmentFields.Select(field => Fragment.FromFieldIfSet(input, field)).OfType<Fragment>()];

    private static void TrackReferencesOfMonitors(
        PrometheusLedger ledger,
        HashSet<string> monitorNames,
        ILookup<string?, MissingValue> missingValuesByMonitor
    )
    {
        foreach (var monitorName in monitorNames)
        {
            var missingReferences = missingValuesByMonitor[monitorName].Select(missingValue => missingValue.Reference);
            ledger.TrackReferencesAndRejectIfMissing(monitorName, CombineMissingReferences(missingReferences));
        }
    }

    private static string? JoinValueErrors(IEnumerable<MissingValue> missingValues, string? keyPairError)
    {
        var errors = missingValues.Select(missingValue => $"{missingValue.JobName}: {missingValue.Reference.Reason}").ToList();
        if (keyPairError is not null)
        {
            errors.Add(keyPairError);
        }

        return errors.Count == 0 ? null : string.Join("; ", errors);
    }

    /// <summary>A plan for another version of a monitor may have started the monitor's grace period.</summary>
    private static void EndGracePeriodsOfOtherResources(PrometheusLedger ledger, HashSet<string> referringMonitorNames)
    {
        var resourcesWithoutReferences = ledger
            .ListResources(ResourceForm.Current)
            .Where(resource => !referringMonitorNames.Contains(resource.Name));
        foreach (var resource in resourcesWithoutReferences)
        {
            ledger.TrackReferencesAndRejectIfMissing(resource.Name, missingReference: null);
        }
    }

    private static RenderingWithValues CreateWithoutValues(RenderingInput input, RenderingResult draft)
    {
        var redactedConfiguration = input.LastKnownGood.IsEmpty ? draft.Configuration : RenderRedactedConfiguration(input, input.Values);
        var assets = CollectAssets(uses: [], ReferencedValues.None, input.LastKnownGood);
        return new RenderingWithValues(draft, redactedConfiguration, assets, MissingValuesMessage: null);
    }

    private static bool IsRequired(ValueUse use, ImmutableArray<Fragment> fragments) =>
        use.JobName != ConfigurationVariables.Section && !fragments.Any(fragment => fragment.IsOptional && fragment.Use == use);

    private static ILookup<string?, MissingValue> GroupMissingValuesByMonitor(
        IEnumerable<ValueUse> uses,
        ReferencedValues values,
        HashSet<ValueReference> forbiddenReferences
    )
    {
        var unusableUses = uses.Where(use => FindValueError(use, values) is not null).DistinctBy(use => (use.JobName, use.Reference));
        return unusableUses
            .Select(use => new MissingValue(use.JobName, DescribeDeniedOrMissingReference(use, values, forbiddenReferences)))
            .ToLookup(missingValue => FindMonitorName(missingValue.JobName));
    }

    private static ImmutableSortedDictionary<string, string> CollectPrometheusValues(
        ImmutableArray<ValueUse> uses,
        ReferencedValues values
    ) =>
        ListPrometheusReferences(uses)
            .Where(reference => values.Find(reference) is not null)
            .ToImmutableSortedDictionary(reference => reference.StoredName, reference => values.Find(reference)!, StringComparer.Ordinal);

    private static ConfigMapping? RenderRedactedConfiguration(RenderingInput input, ReferencedValues values)
    {
        var maskedMonitors = input.LastKnownGood.Select(monitor => monitor.WithMaskedSecrets());
        return PrometheusConfiguration.Render(input with { Values = values, LastKnownGood = [.. maskedMonitors] }).Configuration;
    }

    private static RenderingWithValues RenderWithValues(RenderingInput input, ReferencedValues values, ImmutableArray<Fragment> fragments)
    {
        var inputWithFragments = input.WithFragments(field => FindFragmentText(field, fragments, values));
        var rendering = PrometheusConfiguration.Render(inputWithFragments with { Values = values });
        var redactedConfiguration = RenderRedactedConfiguration(input, values.WithMaskedSecrets());
        var assets = CollectAssets(rendering.Uses, values, input.LastKnownGood);
        return new RenderingWithValues(rendering, redactedConfiguration, assets, MissingValuesMessage: null);
    }

    private static string? FindFragmentText(string field, ImmutableArray<Fragment> fragments, ReferencedValues values)
    {
        var fragment = fragments.FirstOrDefault(candidate => candidate.Use.JobName == field);
        return fragment is null ? null : values.Find(fragment.Use.Reference);
    }

    /// <summary>
    /// Creates a reference to a value that a pod mounts. The value must exist before the pod is created, because a pod waits indefinitely
    /// for a missing Secret.
    /// </summary>
    private static ValueUse CreateMountUse(string @namespace, NamedEntry mount) =>
        new($"{mount.Section}.{mount.Field}", ToReference(@namespace, mount.Entry), mount.Path);

    private static ValueReference ToReference(string @namespace, MountedEntry entry) =>
        new(entry.IsSecret, @namespace, entry.Name, entry.Key);

    /// <summary>
    /// Returns the reason that a Secret or ConfigMap value is unusable, or null if the value is usable. Values that are stored as files
    /// must contain PEM data, because one invalid certificate or key makes Prometheus reject the whole configuration.
    /// </summary>
    private static string? FindValueError(ValueUse use, ReferencedValues values)
    {
        if (values.Find(use.Reference) is not { } value)
        {
            return "is missing";
        }

        var isStoredAsFile = use.FileName is not null;
        return isStoredAsFile && !PemEncoding.TryFind(value, out _) ? "does not contain a PEM certificate or key" : null;
    }

    private static MissingReference DescribeDeniedOrMissingReference(
        ValueUse use,
        ReferencedValues values,
        HashSet<ValueReference> forbiddenReferences
    )
    {
        var reference = use.Reference;
        if (forbiddenReferences.Contains(reference))
        {
            return new MissingReference(DeniedRead.Describe(ToObject(reference), "gitops-operator-prometheus"), IsMissing: false);
        }

        return new MissingReference($"{reference} {FindValueError(use, values)}", IsMissing: true);
    }

    /// <summary>Combines several missing references into one. Returns null if the sequence is empty.</summary>
    private static MissingReference? CombineMissingReferences(IEnumerable<MissingReference> references)
    {
        var missingReferences = references.ToArray();
        if (missingReferences.Length == 0)
        {
            return null;
        }

        var reasons = missingReferences.Select(reference => reference.Reason).Distinct();
        var isAnyMissing = missingReferences.Any(reference => reference.IsMissing);
        return new MissingReference(string.Join("; ", reasons), isAnyMissing);
    }

    private static ImmutableSortedDictionary<string, string> CollectAssets(
        IEnumerable<ValueUse> uses,
        ReferencedValues values,
        ImmutableArray<KeptMonitor> lastKnownGood
    )
    {
        var contentByFileName = new Dictionary<string, string>(StringComparer.Ordinal);
        var fileUses = uses.Where(use => use.FileName is not null).DistinctBy(use => use.FileName);
        foreach (var use in fileUses)
        {
            if (values.Find(use.Reference) is { } content)
            {
                contentByFileName.Add(use.FileName!, content);
            }
        }

        foreach (var (fileName, content) in lastKnownGood.SelectMany(monitor => monitor.Assets))
        {
            contentByFileName.TryAdd(fileName, content);
        }

        return contentByFileName.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    private static IEnumerable<ValueReference> ListPrometheusReferences(IEnumerable<ValueUse> uses) =>
        uses.Where(use => FindMonitorName(use.JobName) is null).Select(use => use.Reference).Distinct();

    /// <param name="storedValues">See <see cref="RenderingInput.OwnValues"/>.</param>
    private static async Task<ValueReadResult> ReadValuesAsync(
        ImmutableArray<ValueUse> uses,
        ImmutableSortedDictionary<string, string>? storedValues,
        IReferencedObjects objectReader,
        CancellationToken cancellationToken
    )
    {
        var valuesByReference = ImmutableDictionary.CreateBuilder<ValueReference, string>();
        ValueReference[] storedReferences = storedValues is null ? [] : [.. ListPrometheusReferences(uses)];
        foreach (var reference in storedReferences)
        {
            if (storedValues is not null && storedValues.TryGetValue(reference.StoredName, out var storedValue))
            {
                valuesByReference[reference] = storedValue;
            }
        }

        var referencesToRead = uses.Select(use => use.Reference).Except(storedReferences).ToList();
        var contentByObject = await ReadObjectsAsync(referencesToRead.Select(ToObject).Distinct(), objectReader, cancellationToken);
        var forbiddenReferences = new HashSet<ValueReference>();
        foreach (var reference in referencesToRead)
        {
            var content = contentByObject[ToObject(reference)];
            if (content.IsForbidden)
            {
                forbiddenReferences.Add(reference);
            }
            else if (content.ValuesByKey is not null && content.ValuesByKey.TryGetValue(reference.Key, out var value))
            {
                valuesByReference[reference] = value;
            }
        }

        return new ValueReadResult(new ReferencedValues(valuesByReference.ToImmutable()), forbiddenReferences);
    }

    private static ReferencedObject ToObject(ValueReference reference) => new(reference.IsSecret, reference.Namespace, reference.Name);

    private static async Task<Dictionary<ReferencedObject, ObjectContent>> ReadObjectsAsync(
        IEnumerable<ReferencedObject> objects,
        IReferencedObjects objectReader,
        CancellationToken cancellationToken
    )
    {
        var contentByObject = new Dictionary<ReferencedObject, ObjectContent>();
        foreach (var batch in objects.Chunk(MaxParallelReads))
        {
            var contents = await Task.WhenAll(batch.Select(objectToRead => ReadObjectAsync(objectToRead, objectReader, cancellationToken)));
            foreach (var (referencedObject, content) in batch.Zip(contents))
            {
                contentByObject[referencedObject] = content;
            }
        }

        return contentByObject;
    }

    /// <summary>
    /// Reads a Secret or ConfigMap. A permission error is returned instead of thrown, so that the operator can keep reconciling the other
    /// resources while access is denied.
    /// </summary>
    private static async Task<ObjectContent> ReadObjectAsync(
        ReferencedObject objectToRead,
        IReferencedObjects objectReader,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var valuesByKey = await objectReader.ReadAsync(objectToRead, cancellationToken);
            return new ObjectContent(valuesByKey, IsForbidden: false);
        }
        catch (KubernetesCallException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return new ObjectContent(ValuesByKey: null, IsForbidden: true);
        }
    }

    /// <summary>
    /// Returns the monitor that a scrape job belongs to, as <c>Kind namespace/name</c>. Returns null if the name identifies a configuration
    /// section that comes from the Prometheus resource itself.
    /// </summary>
    internal static string? FindMonitorName(string jobName) =>
        jobName.Split('/') switch
        {
            ["serviceMonitor", var namespaceName, var name, ..] => $"{MonitoringKind.ServiceMonitor.Name} {namespaceName}/{name}",
            ["podMonitor", var namespaceName, var name, ..] => $"{MonitoringKind.PodMonitor.Name} {namespaceName}/{name}",
            ["probe", var namespaceName, var name, ..] => $"{MonitoringKind.Probe.Name} {namespaceName}/{name}",
            ["scrapeConfig", var namespaceName, var name, ..] => $"{MonitoringKind.ScrapeConfig.Name} {namespaceName}/{name}",
            _ => null,
        };

    private sealed record MissingValue(string JobName, MissingReference Reference);

    private sealed record ValueReadResult(ReferencedValues Values, HashSet<ValueReference> ForbiddenReferences);

    private sealed record ObjectContent(IReadOnlyDictionary<string, string>? ValuesByKey, bool IsForbidden);

    /// <summary>A configuration fragment that is stored in a Secret in the native Prometheus format.</summary>
    private sealed record Fragment(ValueUse Use, bool IsOptional)
    {
        public static Fragment? FromFieldIfSet(RenderingInput input, string field)
        {
            var selector = input.Spec[field];
            if (!selector.Exists)
            {
                return null;
            }

            var reference = new ValueReference(IsSecret: true, input.Namespace, selector["name"].Text ?? "", selector["key"].Text ?? "");
            return new Fragment(new ValueUse(field, reference, FileName: null), IsOptional: selector["optional"].Boolean == true);
        }
    }
}
