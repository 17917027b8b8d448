using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <summary>The work that a Prometheus process has loaded, according to its configuration and rules APIs.</summary>
/// <param name="HasAlertmanagers">True if the configuration has at least one entry in <c>alerting.alertmanagers</c>.</param>
/// <param name="UnhealthyRules">The rules whose last evaluation failed, and the rules that have not been evaluated yet.</param>
public sealed partial record LoadedWork(
    ImmutableArray<string> Jobs,
    bool HasAlertmanagers,
    ImmutableArray<UnhealthyRule> UnhealthyRules,
    ImmutableArray<LoadedAlertRule> AlertRules
)
{
    public static readonly LoadedWork None = new([], false, [], []);

    public ImmutableArray<LoadedRecording> Recordings { get; init; } = [];

    /// <summary>True if any alert is pending or firing. After a restart, an alert with <c>for</c> is pending.</summary>
    public bool HasActiveAlerts => AlertRules.Any(rule => rule.IsActive);

    /// <param name="configuration">The loaded configuration, which omits the jobs in separate files.</param>
    /// <param name="pools">The names of the scrape pools, which include the jobs in separate files.</param>
    /// <param name="groups">The rule groups, without the operator's marker group.</param>
    internal static LoadedWork Read(string configuration, IEnumerable<string> pools, IEnumerable<JsonElement> groups)
    {
        var unhealthyRules = new List<UnhealthyRule>();
        var alertRules = new List<LoadedAlertRule>();
        var recordings = new List<LoadedRecording>();
        foreach (var group in groups)
        {
            var interval = GetSeconds(group, "interval");
            foreach (var rule in group.GetProperty("rules").EnumerateArray())
            {
                var (name, expression) = (GetText(rule, "name"), GetText(rule, "query"));
                if (GetText(rule, "state") is { Length: > 0 } state)
                {
                    alertRules.Add(new(name, state, GetSeconds(rule, "duration"), interval) { Expression = expression });
                }
                else
                {
                    recordings.Add(new(name, expression, ReadLabels(rule), interval));
                }

                var health = GetText(rule, "health");
                if (health is "err" or "unknown")
                {
                    var errorKind = health == "err" ? ClassifyError(GetText(rule, "lastError")) : null;
                    var fileName = Path.GetFileName(GetText(group, "file"));
                    unhealthyRules.Add(new(fileName, GetText(group, "name"), name, errorKind));
                }
            }
        }

        var jobNames = JobNameRegex().Matches(configuration).Select(match => match.Groups[1].Value).Union(pools);
        return new([.. jobNames], AlertmanagersRegex().IsMatch(configuration), [.. unhealthyRules], [.. alertRules])
        {
            Recordings = [.. recordings],
        };
    }

    internal static ImmutableSortedDictionary<string, string> ReadLabels(JsonElement item, string property = "labels") =>
        item.TryGetProperty(property, out var labels) && labels.ValueKind == JsonValueKind.Object
            ? labels.EnumerateObject().ToImmutableSortedDictionary(label => label.Name, label => $"{label.Value}", StringComparer.Ordinal)
            : ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Prometheus quotes series in its errors. Their labels may be confidential, so only the kind of error is kept.</summary>
    private static string ClassifyError(string error)
    {
        (string Fragment, string Kind)[] knownErrors =
        [
            ("many-to-many", "many-to-many matching"),
            ("multiple matches for labels", "ambiguous vector matching"),
            ("same labelset", "duplicate series in the result"),
            ("too many samples", "too many samples"),
            ("timed out", "query timeout"),
            ("exceeded limit", "the group's limit is exceeded"),
        ];
        return Array.Find(knownErrors, knownError => error.Contains(knownError.Fragment, StringComparison.Ordinal)).Kind
            ?? "evaluation error";
    }

    private static string GetText(JsonElement data, string name) => data.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";

    private static TimeSpan GetSeconds(JsonElement data, string name) =>
        TimeSpan.FromSeconds(data.TryGetProperty(name, out var value) ? Math.Clamp(value.GetDouble(), 0, int.MaxValue) : 0);

    [GeneratedRegex(@"^- job_name: (\S+)$", RegexOptions.Multiline)]
    private static partial Regex JobNameRegex();

    [GeneratedRegex(@"^  alertmanagers:\n  - ", RegexOptions.Multiline)]
    private static partial Regex AlertmanagersRegex();
}

/// <param name="State">The most advanced state among the rule's alerts.</param>
/// <param name="PendingPeriod">The rule's <c>for</c>.</param>
public sealed record LoadedAlertRule(string Name, string State, TimeSpan PendingPeriod, TimeSpan Interval)
{
    public string Expression { get; init; } = "";

    /// <summary>See <see cref="AlertInputs.NeedsSeries"/>. The value is computed only while the rule fires.</summary>
    public bool NeedsSeries { get; init; } = true;

    public bool IsFiring => State == "firing";

    public bool IsActive => State is "pending" or "firing";
}

public sealed record LoadedRecording(string Metric, string Expression, ImmutableSortedDictionary<string, string> Labels, TimeSpan Interval);

/// <param name="File">The name of the rule file, without its folder.</param>
/// <param name="Error">The kind of error, or null if the rule has not been evaluated yet.</param>
public sealed record UnhealthyRule(string File, string Group, string Name, string? Error);
