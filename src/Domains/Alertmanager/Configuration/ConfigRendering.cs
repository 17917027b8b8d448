using System.Collections.Immutable;
using System.Globalization;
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
    AlertmanagerConfigDocument Config,
    ConfigMapping? Route,
    ImmutableArray<ConfigMapping> Receivers,
    ImmutableArray<ConfigMapping> Intervals,
    ImmutableArray<ConfigMapping> Inhibitions,
    IReadOnlyDictionary<string, string> Files,
    IReadOnlySet<ReferencedObject> Needed,
    IReadOnlyList<string> Missing,
    IReadOnlyList<string> Notes
)
{
    /// <summary>
    /// The error to report if the Alertmanager version supports no integration of the top-level receiver. Null if there is no such error.
    /// If this property is set and <c>Route</c> is null, the child routes also have no usable receiver.
    /// </summary>
    public string? Fault { get; private init; }

    public static ConfigRendering Render(
        AlertmanagerConfigDocument config,
        AlertmanagerVersion version,
        IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> known,
        SharedFiles files
    )
    {
        var entries = new ReferencedEntries(known, config.Key.Namespace, files);
        var parts = new ReceiverRendering(entries, version);
        var spec = config.Spec;
        var receivers = spec["route"].Exists
            ? spec["receivers"].Items.Select(receiver => (Given: receiver, Rendered: Receiver(config, parts, receiver))).ToArray()
            : [];
        var silent = receivers
            .Where(receiver => receiver.Given.SortedFields.Any(field => field.Value.Count > 0) && HasNoIntegrations(receiver.Rendered))
            .Select(receiver => receiver.Given["name"].Text)
            .OfType<string>()
            .ToHashSet(StringComparer.Ordinal);
        var route = spec["route"].Exists ? RouteOf(config, parts, spec["route"], silent) : null;
        return new(
            config,
            route,
            [.. receivers.Select(receiver => receiver.Rendered)],
            route is null
                ? []
                : [.. spec["muteTimeIntervals"].Items.Concat(spec["timeIntervals"].Items).Select(item => Interval(config, item))],
            [.. spec["inhibitRules"].Items.Select(Inhibition)],
            entries.Files,
            entries.Needed,
            entries.Missing,
            [
                .. parts.Notes,
                .. silent.Select(name => $"receiver {name} has no supported integrations, so the parent route's receiver is used instead"),
            ]
        )
        {
            Fault =
                spec["route"]["receiver"].Text is { } first && silent.Contains(first)
                    ? $"receiver {first} cannot send notifications: Alertmanager {version} does not support any of its integrations"
                    : null,
        };
    }

    private static bool HasNoIntegrations(ConfigMapping receiver) =>
        receiver.Without("name").All(entry => entry.Value is ConfigSequence { Count: 0 });

    /// <summary>
    /// Formats a matcher in Alertmanager's syntax. Label names with special characters are quoted. Quoted label names require Alertmanager
    /// 0.27 or later.
    /// </summary>
    public static string Matcher(string name, string operation, string value) =>
        $"{(Label().IsMatch(name) ? name : Quoted(name))}{operation}{Quoted(value)}";

    private static ConfigMapping Receiver(AlertmanagerConfigDocument config, ReceiverRendering parts, SpecNode receiver)
    {
        var rendered = new ConfigMapping { { "name", Named(config, receiver["name"].Text) } };
        foreach (var (key, value) in parts.Render(receiver, "Receiver").Without("name"))
        {
            rendered.Add(key, value);
        }

        return rendered;
    }

    /// <param name="silent">
    /// The receivers without a supported integration. Alerts for such a receiver are sent to the parent route's receiver instead.
    /// </param>
    /// <returns>The rendered route. Null if neither this route nor any child route has a usable receiver.</returns>
    private static ConfigMapping? RouteOf(
        AlertmanagerConfigDocument config,
        ReceiverRendering parts,
        SpecNode route,
        HashSet<string> silent
    )
    {
        var isSilent = silent.Contains(route["receiver"].Text ?? "");
        var routes = route["routes"].Items.Select(child => RouteOf(config, parts, child, silent)).OfType<ConfigMapping>().ToArray();
        if (isSilent && routes.Length == 0)
        {
            return null;
        }

        var rendered = new ConfigMapping();
        if (!isSilent && route["receiver"].NonEmptyText is { } receiver)
        {
            rendered.Add("receiver", Named(config, receiver));
        }

        AddTexts(rendered, "group_by", route["groupBy"].Texts);
        foreach (
            var (field, key) in ((string, string)[])
                [("groupWait", "group_wait"), ("groupInterval", "group_interval"), ("repeatInterval", "repeat_interval")]
        )
        {
            if (route[field].NonEmptyText is { } duration)
            {
                rendered.Add(key, duration);
            }
        }

        AddTexts(rendered, "matchers", route["matchers"].Items.Select(Matcher));
        if (route["continue"].Boolean == true)
        {
            rendered.Add("continue", true);
        }

        AddTexts(rendered, "mute_time_intervals", route["muteTimeIntervals"].Texts.Select(name => Named(config, name)));
        if (route["activeTimeIntervals"].Count > 0 && parts.IsKnown("Route", "activeTimeIntervals"))
        {
            AddTexts(rendered, "active_time_intervals", route["activeTimeIntervals"].Texts.Select(name => Named(config, name)));
        }

        if (routes.Length > 0)
        {
            rendered.Add("routes", new ConfigSequence(routes));
        }

        return rendered;
    }

    private static ConfigMapping Inhibition(SpecNode rule)
    {
        var rendered = new ConfigMapping();
        AddTexts(rendered, "source_matchers", rule["sourceMatch"].Items.Select(Matcher));
        AddTexts(rendered, "target_matchers", rule["targetMatch"].Items.Select(Matcher));
        AddTexts(rendered, "equal", rule["equal"].Texts);
        return rendered;
    }

    private static ConfigMapping Interval(AlertmanagerConfigDocument config, SpecNode interval) =>
        new()
        {
            { "name", Named(config, interval["name"].Text) },
            { "time_intervals", new ConfigSequence(interval["timeIntervals"].Items.Select(Times)) },
        };

    private static ConfigMapping Times(SpecNode interval)
    {
        var rendered = new ConfigMapping();
        if (interval["times"].Count > 0)
        {
            rendered.Add(
                "times",
                new ConfigSequence(
                    interval["times"]
                        .Items.Select(time => new ConfigMapping
                        {
                            { "start_time", time["startTime"].Text ?? "" },
                            { "end_time", time["endTime"].Text ?? "" },
                        })
                )
            );
        }

#pragma warning disable CA1308 // Alertmanager expects lowercase values.
        AddTexts(rendered, "weekdays", interval["weekdays"].Texts.Select(day => day.ToLowerInvariant()));
        AddTexts(rendered, "months", interval["months"].Texts.Select(month => month.ToLowerInvariant()));
#pragma warning restore CA1308
        AddTexts(rendered, "days_of_month", interval["daysOfMonth"].Items.Select(Days));
        AddTexts(rendered, "years", interval["years"].Texts);
        return rendered;
    }

    private static string Days(SpecNode range)
    {
        var start = range["start"].WholeNumber ?? 1;
        return string.Create(CultureInfo.InvariantCulture, $"{start}:{range["end"].WholeNumber ?? start}");
    }

    private static void AddTexts(ConfigMapping onto, string key, IEnumerable<string> texts)
    {
        var sequence = ConfigSequence.FromTexts(texts);
        if (sequence.Count > 0)
        {
            onto.Add(key, sequence);
        }
    }

    private static string Matcher(SpecNode matcher) =>
        Matcher(
            matcher["name"].Text ?? "",
            matcher["matchType"].NonEmptyText ?? (matcher["regex"].Boolean == true ? "=~" : "="),
            matcher["value"].Text ?? ""
        );

    private static string Named(AlertmanagerConfigDocument config, string? name) => $"{config.Name}/{name}";

    private static string Quoted(string text)
    {
        var escaped = text.Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    [GeneratedRegex(@"\A[a-zA-Z_:][a-zA-Z0-9_:]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex Label();
}
