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
    IReadOnlyList<string> MissingKeys,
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

        var (receivers, unsupportedReceiverNames) = RenderReceiversIfRouted(config, renderer);
        var route = spec["route"].Exists ? RenderRoute(config, renderer, spec["route"], unsupportedReceiverNames) : null;
        var intervals = route is null ? [] : RenderIntervals(config);
        var unsupportedNotes = unsupportedReceiverNames.Select(name =>
            $"receiver {name} has no supported integrations, so the parent route's receiver is used instead"
        );

        return new(
            config,
            route,
            [.. receivers],
            intervals,
            [.. spec["inhibitRules"].Items.Select(RenderInhibition)],
            entries.Files,
            entries.References,
            entries.MissingKeys,
            [.. renderer.Notes, .. unsupportedNotes]
        )
        {
            Error = FindRootReceiverError(spec["route"], unsupportedReceiverNames, version),
        };
    }

    private static ImmutableArray<ConfigMapping> RenderIntervals(AlertmanagerConfigManifest config)
    {
        var intervalSpecs = config.Spec["muteTimeIntervals"].Items.Concat(config.Spec["timeIntervals"].Items);
        return [.. intervalSpecs.Select(interval => RenderInterval(config, interval))];
    }

    private static string? FindRootReceiverError(
        SpecNode rootRoute,
        HashSet<string> unsupportedReceiverNames,
        AlertmanagerVersion version
    ) =>
        rootRoute["receiver"].Text is { } name && unsupportedReceiverNames.Contains(name)
            ? $"receiver {name} cannot send notifications: Alertmanager {version} does not support any of its integrations"
            : null;

    private static (List<ConfigMapping> Receivers, HashSet<string> UnsupportedNames) RenderReceiversIfRouted(
        AlertmanagerConfigManifest config,
        ReceiverRendering renderer
    )
    {
        if (!config.Spec["route"].Exists)
        {
            return ([], []);
        }

        var receivers = new List<ConfigMapping>();
        var unsupportedNames = new HashSet<string>(StringComparer.Ordinal);
        foreach (var receiverSpec in config.Spec["receivers"].Items)
        {
            var receiver = RenderReceiver(config, renderer, receiverSpec);
            receivers.Add(receiver);
            var hasLostAllIntegrations = SpecifiesIntegrations(receiverSpec) && HasNoIntegrations(receiver);
            if (hasLostAllIntegrations && receiverSpec["name"].Text is { } receiverName)
            {
                unsupportedNames.Add(receiverName);
            }
        }

        return (receivers, unsupportedNames);
    }

    private static bool SpecifiesIntegrations(SpecNode receiver) => receiver.SortedFields.Any(field => field.Value.Count > 0);

    private static bool HasNoIntegrations(ConfigMapping receiver) =>
        receiver.Without("name").All(entry => entry.Value is ConfigSequence { Count: 0 });

    /// <summary>
    /// Formats a matcher in Alertmanager's syntax. Label names with special characters are quoted. Quoted label names require Alertmanager
    /// 0.27 or later.
    /// </summary>
    public static string FormatMatcher(string name, string operation, string value)
    {
        var label = LabelRegex().IsMatch(name) ? name : Quote(name);
        return $"{label}{operation}{Quote(value)}";
    }

    private static ConfigMapping RenderReceiver(AlertmanagerConfigManifest config, ReceiverRendering renderer, SpecNode receiver)
    {
        var rendered = new ConfigMapping { { "name", QualifyName(config, receiver["name"].Text) } };
        foreach (var (key, value) in renderer.Render(receiver, "Receiver").Without("name"))
        {
            rendered.Add(key, value);
        }

        return rendered;
    }

    /// <param name="unsupportedReceiverNames">
    /// The receivers without a supported integration. Alerts for such a receiver are sent to the parent route's receiver instead.
    /// </param>
    /// <returns>The rendered route. Null if neither this route nor any child route has a usable receiver.</returns>
    private static ConfigMapping? RenderRoute(
        AlertmanagerConfigManifest config,
        ReceiverRendering renderer,
        SpecNode routeSpec,
        HashSet<string> unsupportedReceiverNames
    )
    {
        var hasUnsupportedReceiver = unsupportedReceiverNames.Contains(routeSpec["receiver"].Text ?? "");
        var childRoutes = routeSpec["routes"]
            .Items.Select(child => RenderRoute(config, renderer, child, unsupportedReceiverNames))
            .OfType<ConfigMapping>()
            .ToArray();
        if (hasUnsupportedReceiver && childRoutes.Length == 0)
        {
            return null;
        }

        var route = new ConfigMapping();
        if (!hasUnsupportedReceiver && routeSpec["receiver"].NonEmptyText is { } receiverName)
        {
            route.Add("receiver", QualifyName(config, receiverName));
        }

        AddGroupingSettings(route, routeSpec);
        AddListIfNotEmpty(route, "matchers", routeSpec["matchers"].Items.Select(FormatMatcher));
        if (routeSpec["continue"].Boolean == true)
        {
            route.Add("continue", true);
        }

        AddListIfNotEmpty(route, "mute_time_intervals", routeSpec["muteTimeIntervals"].Texts.Select(name => QualifyName(config, name)));
        var activeIntervals = routeSpec["activeTimeIntervals"];
        if (activeIntervals.Count > 0 && renderer.AcceptFieldOrWarn("Route", "activeTimeIntervals"))
        {
            AddListIfNotEmpty(route, "active_time_intervals", activeIntervals.Texts.Select(name => QualifyName(config, name)));
        }

        if (childRoutes.Length > 0)
        {
            route.Add("routes", new ConfigSequence(childRoutes));
        }

        return route;
    }

    private static void AddGroupingSettings(ConfigMapping route, SpecNode routeSpec)
    {
        AddListIfNotEmpty(route, "group_by", routeSpec["groupBy"].Texts);
        (string Field, string Key)[] durationFields =
        [
            ("groupWait", "group_wait"),
            ("groupInterval", "group_interval"),
            ("repeatInterval", "repeat_interval"),
        ];
        foreach (var (field, key) in durationFields)
        {
            if (routeSpec[field].NonEmptyText is { } duration)
            {
                route.Add(key, duration);
            }
        }
    }

    private static ConfigMapping RenderInhibition(SpecNode rule)
    {
        var rendered = new ConfigMapping();
        AddListIfNotEmpty(rendered, "source_matchers", rule["sourceMatch"].Items.Select(FormatMatcher));
        AddListIfNotEmpty(rendered, "target_matchers", rule["targetMatch"].Items.Select(FormatMatcher));
        AddListIfNotEmpty(rendered, "equal", rule["equal"].Texts);
        return rendered;
    }

    private static ConfigMapping RenderInterval(AlertmanagerConfigManifest config, SpecNode interval) =>
        new()
        {
            { "name", QualifyName(config, interval["name"].Text) },
            { "time_intervals", new ConfigSequence(interval["timeIntervals"].Items.Select(RenderTimeRanges)) },
        };

    private static ConfigMapping RenderTimeRanges(SpecNode interval)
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
        AddListIfNotEmpty(rendered, "weekdays", interval["weekdays"].Texts.Select(day => day.ToLowerInvariant()));
        AddListIfNotEmpty(rendered, "months", interval["months"].Texts.Select(month => month.ToLowerInvariant()));
#pragma warning restore CA1308
        AddListIfNotEmpty(rendered, "days_of_month", interval["daysOfMonth"].Items.Select(FormatDayRange));
        AddListIfNotEmpty(rendered, "years", interval["years"].Texts);
        return rendered;
    }

    private static string FormatDayRange(SpecNode range)
    {
        var start = range["start"].WholeNumber ?? 1;
        return string.Create(CultureInfo.InvariantCulture, $"{start}:{range["end"].WholeNumber ?? start}");
    }

    private static void AddListIfNotEmpty(ConfigMapping target, string key, IEnumerable<string> texts)
    {
        var sequence = ConfigSequence.FromTexts(texts);
        if (sequence.Count > 0)
        {
            target.Add(key, sequence);
        }
    }

    private static string FormatMatcher(SpecNode matcher)
    {
        var defaultOperator = matcher["regex"].Boolean == true ? "=~" : "=";
        var matchOperator = matcher["matchType"].NonEmptyText ?? defaultOperator;
        return FormatMatcher(matcher["name"].Text ?? "", matchOperator, matcher["value"].Text ?? "");
    }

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
