using System.Net;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Preview.Checkouts;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reads what a server has loaded. Each method returns null if the server does not show it.</summary>
/// <param name="server">Null if no request may be sent.</param>
/// <param name="report">Receives the errors.</param>
internal sealed class LoadedState(RemoteServer? server, TimeSpan timeout, CheckoutReport report)
{
    public Task<LoadedConfiguration?> ReadConfigurationAsync(CancellationToken cancellationToken) =>
        QueryAsync(
            "status/config",
            "yaml",
            yaml => ReadSection($"{yaml}", "global") is { } global ? new LoadedConfiguration($"{yaml}", global) : null,
            cancellationToken
        );

    public Task<string?> ReadVersionAsync(CancellationToken cancellationToken) =>
        QueryAsync("status/buildinfo", "version", version => $"{version}", cancellationToken);

    /// <summary>The reported configuration omits the jobs of <c>scrape_config_files</c>, but this list has them.</summary>
    public Task<List<string>?> ListJobNamesAsync(CancellationToken cancellationToken) =>
        QueryAsync("scrape_pools", "scrapePools", names => names.EnumerateArray().Select(name => $"{name}").ToList(), cancellationToken);

    /// <summary>Converts the loaded rules to a rule file.</summary>
    /// <param name="knownNames">The alerts and recorded metrics to omit, with their groups.</param>
    public Task<RuleFileText?> ReadRulesAsync(HashSet<(string Group, string Name)> knownNames, CancellationToken cancellationToken)
    {
        ConfigMapping ReadGroup(JsonElement group)
        {
            var groupName = $"{group.GetProperty("name")}";
            var rules = group
                .GetProperty("rules")
                .EnumerateArray()
                .Where(rule => !knownNames.Contains((groupName, $"{rule.GetProperty("name")}")));
            return new()
            {
                { "name", groupName },
                { "interval", ReadDuration(group, "interval") },
                { "rules", new ConfigSequence(rules.Select(ReadRule)) },
            };
        }

        RuleFileText ReadFile(JsonElement groups) =>
            new(null, ConfigWriter.Write(new() { { "groups", new ConfigSequence(groups.EnumerateArray().Select(ReadGroup)) } }), null);

        return QueryAsync("rules?exclude_alerts=true", "groups", ReadFile, cancellationToken);
    }

    private static ConfigMapping ReadRule(JsonElement rule) =>
        new()
        {
            { $"{rule.GetProperty("type")}" == "alerting" ? "alert" : "record", $"{rule.GetProperty("name")}" },
            { "expr", $"{rule.GetProperty("query")}" },
            { "for", ReadDuration(rule, "duration") },
            { "labels", ConfigMapping.FromTexts(ServerEvidence.ReadLabels(rule, "labels").KnownValues) },
        };

    private static string ReadDuration(JsonElement parent, string field) =>
        $"{(parent.TryGetProperty(field, out var seconds) ? (long)(seconds.GetDouble() * 1000) : 0)}ms";

    private async Task<T?> QueryAsync<T>(string path, string field, Func<JsonElement, T?> read, CancellationToken cancellationToken)
        where T : class
    {
        T? Parse(ReadOnlyMemory<byte> json) =>
            JsonElement.Parse(json.Span).TryGetProperty("data", out var data)
            && data.ValueKind == JsonValueKind.Object
            && data.TryGetProperty(field, out var value)
                ? read(value)
                : null;

        try
        {
            return server is null ? null : (await server.QueryAsync($"api/v1/{path}", Parse, timeout, cancellationToken))[0];
        }
        catch (QueryException error)
        {
            // Proxies often hide these endpoints. If the URL is wrong, the queries report it.
            var isHidden =
                error.Status
                is HttpStatusCode.NotFound
                    or HttpStatusCode.Forbidden
                    or HttpStatusCode.BadRequest
                    or HttpStatusCode.NotImplemented;
            report.ServerErrors.AddRange(isHidden ? [] : [error.Message]);
            return null;
        }
    }
}
