using System.Net;
using System.Security.Cryptography;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Selection;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// A configuration rendered with the values of Secrets and ConfigMaps in the cluster. If a monitor refers to a missing value, the monitor
/// keeps its last known good version for a few minutes. After that, the monitor is skipped, as in prometheus-operator. If the Prometheus
/// resource itself refers to a missing value, the configuration cannot be used.
/// </summary>
/// <param name="Redacted">The configuration with Secret values masked, for display to users.</param>
/// <param name="Assets">The certificate and key files, keyed by file name.</param>
/// <param name="Missing">A description of the required values that are missing, or null if all are available.</param>
internal sealed record RenderingWithValues(
    RenderingResult Result,
    ConfigMapping? Redacted,
    ImmutableSortedDictionary<string, string> Assets,
    string? Missing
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
        IReferencedObjects? referenced,
        PrometheusLedger ledger,
        CancellationToken cancellationToken
    )
    {
        ImmutableArray<Fragment> fragments =
        [
            .. RenderingInput.FragmentFields.Select(field => Fragment.Read(input, field)).OfType<Fragment>(),
        ];
        var draft = PrometheusConfiguration.Render(input with { Values = ReferencedValues.Assumed });
        ImmutableArray<ValueUse> configUses =
        [
            .. draft.Uses,
            .. fragments.Select(fragment => fragment.Use),
            .. ConfigurationVariables.FindUses(input),
        ];

        // While the last known good Prometheus settings are in use, the operator does not create or change pods. Secret values that are
        // needed only to start a pod may therefore be missing.
        var isForPods = input.OwnValues is null;
        var web = isForPods ? PrometheusServer.RenderWebConfig(input.Spec) : null;
        ImmutableArray<ValueUse> uses =
        [
            .. configUses,
            .. web?.Entries.Select(mount => CreateUse(input.Namespace, mount)) ?? [],
            .. isForPods ? ThanosBlocks.ListSecretUses(input.Spec, input.Namespace) : [],
        ];
        var referringMonitors = uses.Select(use => FindMonitor(use.Job)).OfType<string>().ToHashSet();

        // A plan for another version of a monitor may have started the monitor's grace period.
        foreach (var monitor in ledger.ListResources(ResourceForm.Current).Where(monitor => !referringMonitors.Contains(monitor.Name)))
        {
            ledger.RecordReferences(monitor.Name, reference: null);
        }

        if (referenced is null || uses.IsEmpty)
        {
            var redacted = input.LastKnownGood.IsEmpty ? draft.Configuration : RenderRedacted(input, input.Values);
            return new(draft, redacted, CollectAssets([], ReferencedValues.None, input.LastKnownGood), Missing: null);
        }

        var (values, forbidden) = await ReadValuesAsync(uses, input.OwnValues, referenced, cancellationToken);
        var requiredUses = uses.Where(use => IsRequired(use, fragments));
        var missingByMonitor = GroupMissingByMonitor(requiredUses, values, forbidden);
        foreach (var monitor in referringMonitors)
        {
            ledger.RecordReferences(monitor, CombineMissing(missingByMonitor[monitor].Select(entry => entry.Reference)));
        }

        var globalErrors = missingByMonitor[null].Select(entry => $"{entry.Job}: {entry.Reference.Reason}").ToList();
        if (web?.FindError(input.Namespace, entry => values.Find(ToReference(input.Namespace, entry))) is { } error)
        {
            globalErrors.Add(error);
        }

        var missing = globalErrors.Count == 0 ? null : string.Join("; ", globalErrors);
        var rendering = RenderWithValues(ledger.Apply(input), values, fragments);
        return rendering with { Missing = missing, OwnValues = CollectOwnValues(configUses, values) };
    }

    private static bool IsRequired(ValueUse use, ImmutableArray<Fragment> fragments) =>
        use.Job != ConfigurationVariables.Section && !fragments.Any(fragment => fragment.IsOptional && fragment.Use == use);

    private static ILookup<string?, (string Job, MissingReference Reference)> GroupMissingByMonitor(
        IEnumerable<ValueUse> uses,
        ReferencedValues values,
        HashSet<ValueReference> forbidden
    ) =>
        uses.Where(use => FindError(use, values) is not null)
            .DistinctBy(use => (use.Job, use.Reference))
            .ToLookup(use => FindMonitor(use.Job), use => (use.Job, Reference: DescribeMissingReference(use, values, forbidden)));

    private static ImmutableSortedDictionary<string, string> CollectOwnValues(ImmutableArray<ValueUse> uses, ReferencedValues values) =>
        ListOwnReferences(uses)
            .Where(reference => values.Find(reference) is not null)
            .ToImmutableSortedDictionary(reference => reference.StoredName, reference => values.Find(reference)!, StringComparer.Ordinal);

    private static ConfigMapping? RenderRedacted(RenderingInput input, ReferencedValues values)
    {
        var maskedMonitors = input.LastKnownGood.Select(monitor => monitor.WithMaskedSecrets());
        return PrometheusConfiguration.Render(input with { Values = values, LastKnownGood = [.. maskedMonitors] }).Configuration;
    }

    private static RenderingWithValues RenderWithValues(RenderingInput input, ReferencedValues values, ImmutableArray<Fragment> fragments)
    {
        var completeInput = input.WithFragments(FindFragmentText) with { Values = values };
        var result = PrometheusConfiguration.Render(completeInput);
        var redacted = RenderRedacted(input, values.WithMaskedSecrets());
        return new(result, redacted, CollectAssets(result.Uses, values, input.LastKnownGood), Missing: null);

        string? FindFragmentText(string field) =>
            fragments.FirstOrDefault(fragment => fragment.Use.Job == field) is { } fragment ? values.Find(fragment.Use.Reference) : null;
    }

    /// <summary>
    /// Creates a reference to a value that a pod mounts. The value must exist before the pod is created, because a pod waits indefinitely
    /// for a missing Secret.
    /// </summary>
    private static ValueUse CreateUse(string @namespace, NamedEntry mount) =>
        new($"{mount.Section}.{mount.Field}", ToReference(@namespace, mount.Entry), mount.Path);

    private static ValueReference ToReference(string @namespace, MountedEntry entry) =>
        new(entry.IsSecret, @namespace, entry.Name, entry.Key);

    /// <summary>
    /// Returns the reason that a Secret or ConfigMap value is unusable, or null if the value is usable. Values that are stored as files
    /// must contain PEM data, because one invalid certificate or key makes Prometheus reject the whole configuration.
    /// </summary>
    private static string? FindError(ValueUse use, ReferencedValues values)
    {
        if (values.Find(use.Reference) is not { } value)
        {
            return "is missing";
        }

        return use.File is not null && !PemEncoding.TryFind(value, out _) ? "does not contain a PEM certificate or key" : null;
    }

    private static MissingReference DescribeMissingReference(ValueUse use, ReferencedValues values, HashSet<ValueReference> forbidden)
    {
        var (isSecret, @namespace, name, _) = use.Reference;
        return forbidden.Contains(use.Reference)
            ? new(DeniedRead.Describe(new(isSecret, @namespace, name), "gitops-operator-prometheus"), IsMissing: false)
            : new($"{use.Reference} {FindError(use, values)}", IsMissing: true);
    }

    /// <summary>Combines several missing references into one. Returns null if the sequence is empty.</summary>
    private static MissingReference? CombineMissing(IEnumerable<MissingReference> references) =>
        references.ToArray() is { Length: > 0 } items
            ? new(string.Join("; ", items.Select(item => item.Reason).Distinct()), items.Any(item => item.IsMissing))
            : null;

    private static ImmutableSortedDictionary<string, string> CollectAssets(
        IEnumerable<ValueUse> uses,
        ReferencedValues values,
        ImmutableArray<KeptMonitor> lastKnownGood
    ) =>
        uses.Where(use => use.File is not null)
            .DistinctBy(use => use.File)
            .Select(use => KeyValuePair.Create(use.File!, values.Find(use.Reference)!))
            .Where(file => file.Value is not null)
            .Concat(lastKnownGood.SelectMany(monitor => monitor.Assets))
            .DistinctBy(file => file.Key)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static IEnumerable<ValueReference> ListOwnReferences(IEnumerable<ValueUse> uses) =>
        uses.Where(use => FindMonitor(use.Job) is null).Select(use => use.Reference).Distinct();

    /// <param name="storedValues">See <see cref="RenderingInput.OwnValues"/>.</param>
    private static async Task<(ReferencedValues Values, HashSet<ValueReference> Forbidden)> ReadValuesAsync(
        ImmutableArray<ValueUse> uses,
        ImmutableSortedDictionary<string, string>? storedValues,
        IReferencedObjects referenced,
        CancellationToken cancellationToken
    )
    {
        ValueReference[] storedReferences = storedValues is null ? [] : [.. ListOwnReferences(uses)];
        var byObject = uses.Select(use => use.Reference)
            .Except(storedReferences)
            .ToLookup(reference => new ReferencedObject(reference.IsSecret, reference.Namespace, reference.Name));
        var values = ImmutableDictionary.CreateBuilder<ValueReference, string>();
        foreach (var reference in storedReferences.Where(reference => storedValues!.ContainsKey(reference.StoredName)))
        {
            values[reference] = storedValues![reference.StoredName];
        }

        var forbidden = new HashSet<ValueReference>();
        foreach (var batch in byObject.Chunk(MaxParallelReads))
        {
            var results = await Task.WhenAll(batch.Select(group => ReadObjectAsync(group.Key, referenced, cancellationToken)));
            foreach (var (group, (entries, isForbidden)) in batch.Zip(results))
            {
                foreach (var reference in group)
                {
                    if (isForbidden)
                    {
                        forbidden.Add(reference);
                    }
                    else if (entries is not null && entries.TryGetValue(reference.Key, out var value))
                    {
                        values[reference] = value;
                    }
                }
            }
        }

        return (new(values.ToImmutable()), forbidden);
    }

    /// <summary>
    /// Reads a Secret or ConfigMap. A permission error is returned instead of thrown, so that the operator can keep reconciling the other
    /// resources while access is denied.
    /// </summary>
    private static async Task<(IReadOnlyDictionary<string, string>? Entries, bool IsForbidden)> ReadObjectAsync(
        ReferencedObject reference,
        IReferencedObjects referenced,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await referenced.ReadAsync(reference, cancellationToken), false);
        }
        catch (KubernetesCallException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return (null, true);
        }
    }

    /// <summary>
    /// Returns the monitor that a scrape job belongs to, as <c>Kind namespace/name</c>. Returns null if the name identifies a configuration
    /// section that comes from the Prometheus resource itself.
    /// </summary>
    internal static string? FindMonitor(string job) =>
        job.Split('/') switch
        {
            ["serviceMonitor", var namespaceName, var name, ..] => $"{MonitoringKind.ServiceMonitor.Name} {namespaceName}/{name}",
            ["podMonitor", var namespaceName, var name, ..] => $"{MonitoringKind.PodMonitor.Name} {namespaceName}/{name}",
            ["probe", var namespaceName, var name, ..] => $"{MonitoringKind.Probe.Name} {namespaceName}/{name}",
            ["scrapeConfig", var namespaceName, var name, ..] => $"{MonitoringKind.ScrapeConfig.Name} {namespaceName}/{name}",
            _ => null,
        };

    /// <summary>A configuration fragment that is stored in a Secret in the native Prometheus format.</summary>
    private sealed record Fragment(ValueUse Use, bool IsOptional)
    {
        public static Fragment? Read(RenderingInput input, string field)
        {
            var selector = input.Spec[field];
            var reference = new ValueReference(IsSecret: true, input.Namespace, selector["name"].Text ?? "", selector["key"].Text ?? "");
            return selector.Exists ? new(new ValueUse(field, reference, File: null), selector["optional"].Boolean == true) : null;
        }
    }
}
