using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// A rendering with the values that Secrets and ConfigMaps of the cluster have for it. A monitor of which one is missing stays as it was
/// for some minutes, and is left out then, as upstream does; where the Prometheus itself names one that is missing, there is no
/// configuration.
/// </summary>
/// <param name="Shown">The same for people to see, without anything that is from a Secret.</param>
/// <param name="Assets">The files beside the configuration, by name.</param>
/// <param name="LeftOut">Why, by <c>Kind namespace/name</c>.</param>
/// <param name="Missing">What is missing that there is no doing without; null where nothing is.</param>
internal sealed record RenderingWithValues(
    RenderingResult Result,
    ConfigMapping? Shown,
    ImmutableSortedDictionary<string, string> Assets,
    ImmutableDictionary<string, string> LeftOut,
    string? Missing
)
{
    /// <summary>Monitors that stay as they were last at work, and why, by <c>Kind namespace/name</c>.</summary>
    public ImmutableDictionary<string, string> Kept { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The values that the Prometheus' own sections have taken, by <see cref="ValueReference.StoredName"/>.</summary>
    public ImmutableSortedDictionary<string, string> OwnValues { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    private const int MaxAtOnce = 8;

    /// <exception cref="KubernetesCallException">The API server refused to say what something holds.</exception>
    public static async Task<RenderingWithValues> RenderAsync(
        RenderingInput input,
        IReferencedObjects? referenced,
        LackingMonitors lacking,
        CancellationToken cancellationToken
    )
    {
        ImmutableArray<Fragment> fragments = [.. Fragment.Fields.Select(field => Fragment.Read(input, field)).OfType<Fragment>()];
        var bare = PrometheusConfiguration.Render(input with { Values = ReferencedValues.Assumed });
        ImmutableArray<ValueUse> configured = [.. bare.Uses, .. fragments.Select(fragment => fragment.Use)];

        // No pod is changed while former settings are at work, so what only pods need may be missing.
        var isForPods = input.OwnValues is null;
        var web = isForPods ? PrometheusServer.Web(input.Spec) : null;
        ImmutableArray<ValueUse> uses =
        [
            .. configured,
            .. web?.Entries.Select(named => Use(input.Namespace, named)) ?? [],
            .. isForPods ? ThanosBlocks.Uses(input.Spec, input.Namespace) : [],
        ];
        if (referenced is null || uses.IsEmpty)
        {
            var masked = input.Kept.Select(monitor => monitor.Masked()).ToImmutableArray();
            return new(
                bare,
                masked.IsEmpty ? bare.Configuration : PrometheusConfiguration.Render(input with { Kept = masked }).Configuration,
                Files([], ReferencedValues.None, input.Kept),
                ImmutableDictionary<string, string>.Empty,
                null
            );
        }

        var (values, forbidden) = await ReadAsync(uses, input.OwnValues, referenced, cancellationToken);
        var missing = uses.Where(use =>
                FaultOf(use, values) is not null && !fragments.Any(fragment => fragment.IsOptional && fragment.Use == use)
            )
            .ToList();
        var leftOut = ImmutableDictionary.CreateBuilder<string, string>();
        var kept = new List<(KeptMonitor Monitor, string Why)>();
        var lacks = missing
            .DistinctBy(use => (use.Job, use.Reference))
            .ToLookup(use => MonitorOf(use.Job), use => (use.Job, Lack: LackOf(use, values, forbidden)));
        var whole = lacks[null].Select(entry => $"{entry.Job}: {entry.Lack.Reason}").ToList();
        foreach (var monitor in uses.Select(use => MonitorOf(use.Job)).OfType<string>().Distinct())
        {
            var lack = Join(lacks[monitor].Select(entry => entry.Lack));
            if (lacking.Judge(monitor, lack) is { } former)
            {
                kept.Add(former);
            }
            else if (lack is not null)
            {
                leftOut[monitor] = lack.Reason;
            }
        }

        if (web?.FaultOf(input.Namespace, entry => values.Find(Reference(input.Namespace, entry))) is { } fault)
        {
            whole.Add(fault);
        }

        var without = input.Without(leftOut.Keys).With(kept.Select(former => former.Monitor));
        var result = PrometheusConfiguration.Render(
            without with
            {
                Values = values,
                AdditionalScrapeConfigs = Text("additionalScrapeConfigs"),
                AdditionalAlertRelabelConfigs = Text("additionalAlertRelabelConfigs"),
                AdditionalAlertManagerConfigs = Text("additionalAlertManagerConfigs"),
            }
        );
        var shown = PrometheusConfiguration
            .Render(without with { Values = values.Masked(), Kept = [.. without.Kept.Select(monitor => monitor.Masked())] })
            .Configuration;
        return new(
            result,
            shown,
            Files(result.Uses, values, without.Kept),
            leftOut.ToImmutable(),
            whole.Count == 0 ? null : string.Join("; ", whole)
        )
        {
            Kept = kept.ToImmutableDictionary(former => former.Monitor.FullName, former => former.Why),
            OwnValues = OwnReferences(configured)
                .Where(reference => values.Find(reference) is not null)
                .ToImmutableSortedDictionary(
                    reference => reference.StoredName,
                    reference => values.Find(reference)!,
                    StringComparer.Ordinal
                ),
        };

        string? Text(string field) =>
            fragments.FirstOrDefault(fragment => fragment.Use.Job == field) is { } fragment ? values.Find(fragment.Use.Reference) : null;
    }

    /// <summary>What has to be there before a pod is started with it: one whose Secret is missing waits for it for ever.</summary>
    private static ValueUse Use(string @namespace, NamedEntry named) =>
        new($"{named.Section}.{named.Field}", Reference(@namespace, named.Entry), named.Path);

    private static ValueReference Reference(string @namespace, MountedEntry entry) =>
        new(entry.IsSecret, @namespace, entry.Name, entry.Key);

    /// <summary>
    /// Null where it can be used. Files are certificates and keys, and of one that is none Prometheus takes the whole configuration for
    /// wrong.
    /// </summary>
    private static string? FaultOf(ValueUse use, ReferencedValues values)
    {
        if (values.Find(use.Reference) is not { } value)
        {
            return "is missing";
        }

        return use.File is not null && !PemEncoding.TryFind(value, out _) ? "holds no certificate or key in PEM" : null;
    }

    private static Lack LackOf(ValueUse use, ReferencedValues values, HashSet<ValueReference> forbidden)
    {
        var isForbidden = forbidden.Contains(use.Reference);
        return new($"{use.Reference} {(isForbidden ? DeniedRead.Words : FaultOf(use, values))}", !isForbidden);
    }

    /// <summary>Null where there is none.</summary>
    private static Lack? Join(IEnumerable<Lack> lacks) =>
        lacks.ToArray() is { Length: > 0 } all
            ? new(string.Join("; ", all.Select(lack => lack.Reason)), all.Any(lack => lack.IsMissing))
            : null;

    private static ImmutableSortedDictionary<string, string> Files(
        IEnumerable<ValueUse> uses,
        ReferencedValues values,
        ImmutableArray<KeptMonitor> kept
    ) =>
        uses.Where(use => use.File is not null)
            .DistinctBy(use => use.File)
            .Select(use => KeyValuePair.Create(use.File!, values.Find(use.Reference)!))
            .Where(file => file.Value is not null)
            .Concat(kept.SelectMany(monitor => monitor.Assets))
            .DistinctBy(file => file.Key)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static IEnumerable<ValueReference> OwnReferences(IEnumerable<ValueUse> uses) =>
        uses.Where(use => MonitorOf(use.Job) is null).Select(use => use.Reference).Distinct();

    /// <param name="own">As <see cref="RenderingInput.OwnValues"/>.</param>
    private static async Task<(ReferencedValues Values, HashSet<ValueReference> Forbidden)> ReadAsync(
        ImmutableArray<ValueUse> uses,
        ImmutableSortedDictionary<string, string>? own,
        IReferencedObjects referenced,
        CancellationToken cancellationToken
    )
    {
        ValueReference[] kept = own is null ? [] : [.. OwnReferences(uses)];
        var byObject = uses.Select(use => use.Reference)
            .Except(kept)
            .ToLookup(reference => new ReferencedObject(reference.IsSecret, reference.Namespace, reference.Name));
        var values = ImmutableDictionary.CreateBuilder<ValueReference, string>();
        foreach (var reference in kept.Where(reference => own!.ContainsKey(reference.StoredName)))
        {
            values[reference] = own![reference.StoredName];
        }

        var forbidden = new HashSet<ValueReference>();
        foreach (var some in byObject.Chunk(MaxAtOnce))
        {
            var read = await Task.WhenAll(
                some.Select(async group => (group, Object: await ReadAsync(group.Key, referenced, cancellationToken)))
            );
            foreach (var (group, (entries, isForbidden)) in read)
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
    /// What the operator was not given the right to read is for somebody to grant, and no reason to stop looking after the rest.
    /// </summary>
    private static async Task<(IReadOnlyDictionary<string, string>? Entries, bool IsForbidden)> ReadAsync(
        ReferencedObject reference,
        IReferencedObjects referenced,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await referenced.ReadAsync(reference, cancellationToken), false);
        }
        catch (KubernetesCallException refused) when (refused.StatusCode == HttpStatusCode.Forbidden)
        {
            return (null, true);
        }
    }

    /// <summary>The monitor that a job is of, as <c>Kind namespace/name</c>; null where it is a section of the whole.</summary>
    internal static string? MonitorOf(string job) =>
        job.Split('/') switch
        {
            ["serviceMonitor", var space, var name, ..] => $"{MonitoringKind.ServiceMonitor.Name} {space}/{name}",
            ["podMonitor", var space, var name, ..] => $"{MonitoringKind.PodMonitor.Name} {space}/{name}",
            ["probe", var space, var name, ..] => $"{MonitoringKind.Probe.Name} {space}/{name}",
            ["scrapeConfig", var space, var name, ..] => $"{MonitoringKind.ScrapeConfig.Name} {space}/{name}",
            _ => null,
        };

    /// <summary>A part of the configuration in Prometheus' own words, in a Secret.</summary>
    private sealed record Fragment(ValueUse Use, bool IsOptional)
    {
        public static readonly ImmutableArray<string> Fields =
        [
            "additionalScrapeConfigs",
            "additionalAlertRelabelConfigs",
            "additionalAlertManagerConfigs",
        ];

        public static Fragment? Read(RenderingInput input, string field) =>
            input.Spec[field] is { Exists: true } selector
                ? new(
                    new(field, new(IsSecret: true, input.Namespace, selector["name"].Text ?? "", selector["key"].Text ?? ""), null),
                    selector["optional"].Boolean == true
                )
                : null;
    }
}
