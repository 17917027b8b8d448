using System.Net;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Reads what a server has loaded. Each method returns null if the server does not show it.</summary>
/// <param name="server">Null if no request may be sent.</param>
internal sealed class LoadedState(RemoteServer? server, TimeSpan timeout)
{
    /// <summary>The reasons why the queries so far have failed.</summary>
    public ImmutableList<string> Errors { get; private set; } = [];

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

    /// <summary>Converts the loaded rules to rule files.</summary>
    public Task<List<RuleFileText>?> ReadRulesAsync(CancellationToken cancellationToken)
    {
        static ConfigMapping ReadGroup(JsonElement group) =>
            new()
            {
                { "name", $"{group.GetProperty("name")}" },
                { "interval", ReadDuration(group, "interval") },
                { "rules", new ConfigSequence(group.GetProperty("rules").EnumerateArray().Select(ReadRule)) },
            };

        static RuleFileText WriteFile(IGrouping<string, ConfigMapping> groups) =>
            new(null, ConfigWriter.Write(new() { { "groups", new ConfigSequence(groups) } }), null) { Path = groups.Key };

        static string GetPath(JsonElement group) => group.TryGetProperty("file", out var path) ? $"{path}" : "";

        return QueryAsync(
            "rules?exclude_alerts=true",
            "groups",
            groups => groups.EnumerateArray().GroupBy(GetPath, ReadGroup).Select(WriteFile).ToList(),
            cancellationToken
        );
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
            Errors = isHidden ? Errors : Errors.Add(error.Message);
            return null;
        }
    }
}
