using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>
/// Warns about settings that behave differently in the desired version than in the running version. The sources are
/// https://prometheus.io/docs/prometheus/latest/migration/ and the Prometheus changelog. This class has no side effects.
/// </summary>
internal static partial class UpgradeAdvice
{
    private static readonly ImmutableHashSet<string> RemovedFeatures =
    [
        "agent",
        "auto-gomaxprocs",
        "auto-gomemlimit",
        "expand-external-labels",
        "new-service-discovery-manager",
        "no-default-scrape-port",
        "otlp-write-receiver",
        "promql-at-modifier",
        "promql-negative-offset",
        "remote-write-receiver",
        "utf8-names",
    ];

    /// <summary>
    /// The first version that enables native histograms through the configuration file. From this version on, the feature flag for native
    /// histograms has no effect.
    /// </summary>
    private static readonly PrometheusVersion NativeHistogramsSince = PrometheusVersion.Parse("3.9.0");

    public static ImmutableArray<string> ListWarnings(PrometheusDesired desired, PrometheusLive live)
    {
        var replicas = live.Shards.SelectMany(shard => shard.Replicas);
        var runningVersions = replicas.Select(replica => replica.GetProcess()?.Release).OfType<PrometheusVersion>().ToArray();
        var targetVersion = PrometheusRendering.GetVersion(desired);
        if (runningVersions.Length == 0)
        {
            return [];
        }

        var oldestVersion = runningVersions.Min();
        ImmutableArray<string> histogramWarnings =
        [
            .. ListNativeHistogramWarnings(desired.Manifest.Prometheus, oldestVersion, targetVersion),
        ];
        var isUpgradeToVersion3 = oldestVersion.Major == 2 && targetVersion.Major == 3;
        if (!isUpgradeToVersion3)
        {
            return histogramWarnings;
        }

        var rollbackWarnings = desired.IsAgent ? [] : ListRollbackWarnings(oldestVersion);
        return
        [
            .. rollbackWarnings,
            .. ListSpecWarnings(desired.Manifest.Prometheus),
            .. ListSelectedRules(desired, live).SelectMany(ListRuleWarnings),
            .. ListContentTypeWarnings(desired),
            .. histogramWarnings,
        ];
    }

    private static IEnumerable<MonitoringManifest> ListSelectedRules(PrometheusDesired desired, PrometheusLive live)
    {
        var selectedNames = live
            .Rendered.Selection.Where(resource => resource.IsIncluded)
            .Select(resource => resource.Name)
            .ToHashSet(StringComparer.Ordinal);
        return desired
            .Manifest.Objects.Where(manifest => manifest.Kind == MonitoringKind.PrometheusRule.Name)
            .Where(rule => selectedNames.Contains($"{rule.Kind} {rule.Key.Namespace}/{rule.Key.Name}"));
    }

    private static IEnumerable<string> ListNativeHistogramWarnings(
        MonitoringManifest prometheus,
        PrometheusVersion runningVersion,
        PrometheusVersion targetVersion
    )
    {
        var losesFeatureFlag = runningVersion < NativeHistogramsSince && targetVersion >= NativeHistogramsSince;
        if (
            losesFeatureFlag
            && prometheus.Spec["enableFeatures"].Texts.Contains("native-histograms")
            && prometheus.Spec["scrapeNativeHistograms"].Boolean != true
        )
        {
            yield return FormatWarning(
                prometheus,
                "spec.enableFeatures",
                $"native-histograms has no effect in Prometheus {NativeHistogramsSince} and later. "
                    + "Set scrapeNativeHistograms: true to keep scraping native histograms"
            );
        }
    }

    private static IEnumerable<string> ListRollbackWarnings(PrometheusVersion runningVersion)
    {
        if (runningVersion.Minor < 55)
        {
            yield return $"upgrade from {runningVersion} to 2.55 first and verify that it works. You can roll back from Prometheus 3 "
                + "only to 2.55, because earlier releases cannot read the new data format";
        }
    }

    private static IEnumerable<string> ListSpecWarnings(MonitoringManifest prometheus)
    {
        var spec = prometheus.Spec;
        foreach (var feature in spec["enableFeatures"].Texts.Where(RemovedFeatures.Contains))
        {
            yield return FormatWarning(
                prometheus,
                "spec.enableFeatures",
                $"the {feature} feature flag was removed in Prometheus 3. The feature is now always enabled or has its own field"
            );
        }

        foreach (var (index, _) in spec["remoteWrite"].Items.Index().Where(remoteWrite => !remoteWrite.Item["enableHTTP2"].Exists))
        {
            yield return FormatWarning(prometheus, $"spec.remoteWrite[{index}]", "Prometheus 3 uses HTTP/2 only if enableHTTP2 is true");
        }

        if (!spec["nameValidationScheme"].Exists)
        {
            yield return FormatWarning(
                prometheus,
                "spec.nameValidationScheme",
                "Prometheus 3 accepts any UTF-8 characters in metric and label names. To keep the Prometheus 2 behavior, set this to Legacy"
            );
        }
    }

    private static IEnumerable<string> ListRuleWarnings(MonitoringManifest manifest)
    {
        foreach (var (groupIndex, group) in manifest.Spec["groups"].Items.Index())
        {
            foreach (var (ruleIndex, rule) in group["rules"].Items.Index())
            {
                foreach (var warning in ListExpressionWarnings(rule["expr"].ScalarText ?? ""))
                {
                    yield return FormatWarning(manifest, $"spec.groups[{groupIndex}].rules[{ruleIndex}].expr", warning);
                }
            }
        }
    }

    private static IEnumerable<string> ListExpressionWarnings(string expression)
    {
        var phrases = ListPhrases(expression);
        var matchers = phrases.Where(phrase => phrase.UnquotedValue is not null).ToList();
        var boundMatchers = matchers.Where(matcher => matcher.FirstToken is "le" or "quantile").ToList();
        if (phrases.Any(phrase => phrase is { FirstToken: "holt_winters", SecondToken: "(" }))
        {
            yield return "Prometheus 3 renames holt_winters to double_exponential_smoothing, which requires the "
                + "promql-experimental-functions feature flag";
        }

        foreach (var matcher in boundMatchers.Where(matcher => matcher.SecondToken == "=" && IsInteger(matcher.UnquotedValue!)))
        {
            yield return $"Prometheus 3 appends .0 to integer le and quantile values, so {matcher.Text} does not match newly scraped "
                + $"series. Use {matcher.FirstToken}=\"{matcher.UnquotedValue}.0\"";
        }

        foreach (var matcher in boundMatchers.Where(matcher => matcher.IsRegex))
        {
            if (FindIntegerAlternative(matcher.UnquotedValue!) is { } integer)
            {
                yield return $"Prometheus 3 appends .0 to integer le and quantile values, so {matcher.Text} does not match those values. "
                    + $"Use {integer}(\\.0)? instead of {integer}";
            }
        }

        foreach (var subquery in phrases.Where(phrase => phrase.IsSingleStepSubquery))
        {
            yield return $"{subquery.Text} returns one fewer sample in Prometheus 3, because ranges now exclude their start time";
        }

        if (matchers.Any(matcher => matcher.IsRegex && UnescapedDotRegex().IsMatch(matcher.UnquotedValue!)))
        {
            yield return "in Prometheus 3, a dot in a regex also matches newlines. Use [^\\n] to exclude newlines";
        }
    }

    private static IEnumerable<string> ListContentTypeWarnings(PrometheusDesired desired)
    {
        var scrapeClasses = desired.Spec["scrapeClasses"].Items;
        if (!scrapeClasses.Any(scrapeClass => scrapeClass["default"].Boolean == true && scrapeClass["fallbackScrapeProtocol"].Exists))
        {
            yield return "Prometheus 3 fails to scrape targets that do not return a valid Content-Type header. For such targets, set "
                + "fallbackScrapeProtocol in the monitor or in a default scrape class";
        }
    }

    private static string FormatWarning(MonitoringManifest manifest, string field, string message) =>
        $"{manifest.Location.Path}:{manifest.Location.Line}: {manifest.Kind} {manifest.Key.Name} {field}: {message}";

    private static List<Phrase> ListPhrases(string expression)
    {
        var tokens = ReadNonBlankTokens(expression);
        var phrases = new List<Phrase>();
        for (var index = 0; index + 2 < tokens.Count; index++)
        {
            var firstToken = tokens[index];
            var lastToken = firstToken.Text == "[" ? FindClosingBracketOrSelf(tokens, index) : tokens[index + 2];
            var unquotedValue = lastToken.Kind == PromqlToken.Quoted ? lastToken.Text[1..^1] : null;
            phrases.Add(new(firstToken.Text, tokens[index + 1].Text, unquotedValue, expression[firstToken.Start..lastToken.End]));
        }

        return phrases;
    }

    private static Token FindClosingBracketOrSelf(List<Token> tokens, int openingIndex)
    {
        var closingIndex = tokens.FindIndex(openingIndex, token => token.Text == "]");
        return closingIndex < 0 ? tokens[openingIndex] : tokens[closingIndex];
    }

    private static List<Token> ReadNonBlankTokens(string expression)
    {
        var tokens = new List<Token>();
        var start = 0;
        while (start < expression.Length)
        {
            var (kind, end) = PromqlTokenizer.ReadToken(expression, start);
            if (kind != PromqlToken.Blank)
            {
                tokens.Add(new(kind, start, end, expression[start..end]));
            }

            start = end;
        }

        return tokens;
    }

    private static bool IsInteger(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);

    /// <summary>Finds an integer among the alternatives of a regex, such as the <c>1</c> in <c>0.1|1</c>.</summary>
    private static string? FindIntegerAlternative(string regex) =>
        regex.Split('|').Select(part => part.Trim('(', ')')).LastOrDefault(IsInteger);

    [GeneratedRegex(@"(?<!\\)\.")]
    private static partial Regex UnescapedDotRegex();

    private sealed record Token(PromqlToken Kind, int Start, int End, string Text);

    /// <summary>Three consecutive tokens, or a range in brackets. The value is the content of a string at the end.</summary>
    private sealed record Phrase(string FirstToken, string SecondToken, string? UnquotedValue, string Text)
    {
        public bool IsRegex => SecondToken is "=~" or "!~";

        public bool IsSingleStepSubquery =>
            FirstToken == "[" && Text.Trim('[', ']').Split(':', StringSplitOptions.TrimEntries) is [var range, var step] && range == step;
    }
}
