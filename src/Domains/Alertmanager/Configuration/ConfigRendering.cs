using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>
/// One AlertmanagerConfig in Alertmanager's native format. All names are prefixed with <c>NAMESPACE/NAME/</c>, so the names of different
/// tenants cannot collide.
/// </summary>
/// <param name="Route">
/// The top-level route, or null if there is no route. Without a route, the receivers are unused and are omitted, as in prometheus-operator.
/// </param>
internal sealed partial record ConfigRendering(
    AlertmanagerConfigManifest Config,
    ConfigMapping? Route,
    ImmutableArray<ConfigMapping> Receivers,
    ImmutableArray<ConfigMapping> Intervals,
    ImmutableArray<ConfigMapping> Inhibitions,
    IReadOnlyDictionary<string, string> Files,
    IReadOnlySet<ReferencedObject> References,
    IReadOnlyList<string> Missing,
    IReadOnlyList<string> Notes
)
{
    /// <summary>
    /// The error to report if the Alertmanager version supports no integration of the top-level receiver. Null if there is no such error.
    /// If this property is set and <c>Route</c> is null, the child routes also have no usable receiver.
    /// </summary>
    public string? Error { get; private init; }

    public static ConfigRendering Render(
        AlertmanagerConfigManifest config,
        AlertmanagerVersion version,
        IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> contents,
        SharedFiles files
    )
    {
        var entries = new ReferencedEntries(contents, config.Key.Namespace, files);
        var renderer = new ReceiverRendering(entries, version);
        var spec = config.Spec;
        var receivers = spec["route"].Exists
            ? spec["receivers"]
                .Items.Select(receiver => (Specified: receiver, Rendered: RenderReceiver(config, renderer, receiver)))
                .ToArray()
            : [];
        var unsupported = receivers
            .Where(receiver => SpecifiesIntegrations(receiver.Specified) && HasNoIntegrations(receiver.Rendered))
            .Select(receiver => receiver.Specified["name"].Text)
            .OfType<string>()
            .ToHashSet(StringComparer.Ordinal);
        var route = spec["route"].Exists ? RenderRoute(config, renderer, spec["route"], unsupported) : null;
        var intervals = spec["muteTimeIntervals"].Items.Concat(spec["timeIntervals"].Items);
        var unsupportedNotes = unsupported.Select(name =>
            $"receiver {name} has no supported integrations, so the parent route's receiver is used instead"
        );
        return new(
            config,
            route,
            [.. receivers.Select(receiver => receiver.Rendered)],
            route is null ? [] : [.. intervals.Select(item => RenderInterval(config, item))],
            [.. spec["inhibitRules"].Items.Select(RenderInhibition)],
            entries.Files,
            entries.References,
            entries.Missing,
            [.. renderer.Notes, .. unsupportedNotes]
        )
        {
            Error =
                spec["route"]["receiver"].Text is { } rootReceiver && unsupported.Contains(rootReceiver)
                    ? $"receiver {rootReceiver} cannot send notifications: Alertmanager {version} does not support any of its integrations"
                    : null,
        };
    }

    private static bool SpecifiesIntegrations(SpecNode receiver) => receiver.SortedFields.Any(field => field.Value.Count > 0);

    private static bool HasNoIntegrations(ConfigMapping receiver) =>
        receiver.Without("name").All(entry => entry.Value is ConfigSequence { Count: 0 });

    /// <summary>
    /// Formats a matcher in Alertmanager's syntax. Label names with special characters are quoted. Quoted label names require Alertmanager
    /// 0.27 or later.
    /// </summary>
    public static string FormatMatcher(string name, string operation, string value) =>
        $"{(LabelRegex().IsMatch(name) ? name : Quote(name))}{operation}{Quote(value)}";

    private static ConfigMapping RenderReceiver(AlertmanagerConfigManifest config, ReceiverRendering renderer, SpecNode receiver)
    {
        var rendered = new ConfigMapping { { "name", QualifyName(config, receiver["name"].Text) } };
        foreach (var (key, value) in renderer.Render(receiver, "Receiver").Without("name"))
        {
            rendered.Add(key, value);
        }

        return rendered;
    }

    /// <param name="unsupported">
    /// The receivers without a supported integration. Alerts for such a receiver are sent to the parent route's receiver instead.
    /// </param>
    /// <returns>The rendered route. Null if neither this route nor any child route has a usable receiver.</returns>
    private static ConfigMapping? RenderRoute(
        AlertmanagerConfigManifest config,
        ReceiverRendering renderer,
        SpecNode route,
        HashSet<string> unsupported
    )
    {
        var isUnsupported = unsupported.Contains(route["receiver"].Text ?? "");
        var routes = route["routes"]
            .Items.Select(child => RenderRoute(config, renderer, child, unsupported))
            .OfType<ConfigMapping>()
            .ToArray();
        if (isUnsupported && routes.Length == 0)
        {
            return null;
        }

        var rendered = new ConfigMapping();
        if (!isUnsupported && route["receiver"].NonEmptyText is { } receiver)
        {
            rendered.Add("receiver", QualifyName(config, receiver));
        }

        AddTexts(rendered, "group_by", route["groupBy"].Texts);
        (string, string)[] durationFields =
        [
            ("groupWait", "group_wait"),
            ("groupInterval", "group_interval"),
            ("repeatInterval", "repeat_interval"),
        ];
        foreach (var (field, key) in durationFields)
        {
            if (route[field].NonEmptyText is { } duration)
            {
                rendered.Add(key, duration);
            }
        }

        AddTexts(rendered, "matchers", route["matchers"].Items.Select(FormatMatcher));
        if (route["continue"].Boolean == true)
        {
            rendered.Add("continue", true);
        }

        AddTexts(rendered, "mute_time_intervals", route["muteTimeIntervals"].Texts.Select(name => QualifyName(config, name)));
        if (route["activeTimeIntervals"].Count > 0 && renderer.CheckFieldSupport("Route", "activeTimeIntervals"))
        {
            AddTexts(rendered, "active_time_intervals", route["activeTimeIntervals"].Texts.Select(name => QualifyName(config, name)));
        }

        if (routes.Length > 0)
        {
            rendered.Add("routes", new ConfigSequence(routes));
        }

        return rendered;
    }

    private static ConfigMapping RenderInhibition(SpecNode rule)
    {
        var rendered = new ConfigMapping();
        AddTexts(rendered, "source_matchers", rule["sourceMatch"].Items.Select(FormatMatcher));
        AddTexts(rendered, "target_matchers", rule["targetMatch"].Items.Select(FormatMatcher));
        AddTexts(rendered, "equal", rule["equal"].Texts);
        return rendered;
    }

    private static ConfigMapping RenderInterval(AlertmanagerConfigManifest config, SpecNode interval) =>
        new()
        {
            { "name", QualifyName(config, interval["name"].Text) },
            { "time_intervals", new ConfigSequence(interval["timeIntervals"].Items.Select(RenderTimes)) },
        };

    private static ConfigMapping RenderTimes(SpecNode interval)
    {
        var rendered = new ConfigMapping();
        if (interval["times"].Count > 0)
        {
            var times = interval["times"]
                .Items.Select(time => new ConfigMapping
                {
                    { "start_time", time["startTime"].Text ?? "" },
                    { "end_time", time["endTime"].Text ?? "" },
                });
            rendered.Add("times", new ConfigSequence(times));
        }

#pragma warning disable CA1308 // Alertmanager expects lowercase values.
        AddTexts(rendered, "weekdays", interval["weekdays"].Texts.Select(day => day.ToLowerInvariant()));
        AddTexts(rendered, "months", interval["months"].Texts.Select(month => month.ToLowerInvariant()));
#pragma warning restore CA1308
        AddTexts(rendered, "days_of_month", interval["daysOfMonth"].Items.Select(FormatDayRange));
        AddTexts(rendered, "years", interval["years"].Texts);
        return rendered;
    }

    private static string FormatDayRange(SpecNode range)
    {
        var start = range["start"].WholeNumber ?? 1;
        return string.Create(CultureInfo.InvariantCulture, $"{start}:{range["end"].WholeNumber ?? start}");
    }

    private static void AddTexts(ConfigMapping target, string key, IEnumerable<string> texts)
    {
        var sequence = ConfigSequence.FromTexts(texts);
        if (sequence.Count > 0)
        {
            target.Add(key, sequence);
        }
    }

    private static string FormatMatcher(SpecNode matcher) =>
        FormatMatcher(
            matcher["name"].Text ?? "",
            matcher["matchType"].NonEmptyText ?? (matcher["regex"].Boolean == true ? "=~" : "="),
            matcher["value"].Text ?? ""
        );

    private static string QualifyName(AlertmanagerConfigManifest config, string? name) => $"{config.Name}/{name}";

    private static string Quote(string text)
    {
        var escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    [GeneratedRegex(@"\A[a-zA-Z_:][a-zA-Z0-9_:]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex LabelRegex();
}
