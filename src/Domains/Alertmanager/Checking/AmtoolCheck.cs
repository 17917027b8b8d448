using System.Collections.Concurrent;
using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// Validates configurations with <c>FOLDER/VERSION/amtool</c> and caches the results by content. If no amtool has the same version as
/// Alertmanager, the next newer amtool is used. If there is no newer amtool either, the newest available one is used.
/// </summary>
public sealed class AmtoolCheck : IDisposable
{
    private const int MaxCachedResults = 2_000;

    /// <summary>
    /// The limits for one amtool run. Validating thousands of receivers takes about a second. The memory limit is less than half of the
    /// operator container's memory.
    /// </summary>
    internal static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(20), 192 << 20);

    private readonly ConcurrentDictionary<(AlertmanagerVersion, string), ToolResult> _cache = [];
    private readonly SemaphoreSlim _concurrencyLimit = new(2);
    private readonly string _folder;
    private readonly string? _standalonePath;
    private readonly AlertmanagerVersion[] _versions;

    /// <param name="folder">
    /// The directory with the amtool versions. If the directory is missing, only the running Alertmanager validates configurations.
    /// </param>
    /// <param name="standalone">The program to use instead of the folder.</param>
    public AmtoolCheck(string folder, StandaloneTool? standalone = null)
    {
        _folder = folder;
        _standalonePath = standalone?.Path;
        _versions = AlertmanagerVersion.TryParse(standalone?.Version, out var standaloneVersion)
            ? [standaloneVersion]
            : ConfigurationTool.ListVersions<AlertmanagerVersion>(folder, "amtool", name =>
                AlertmanagerVersion.TryParse(name, out var version) ? version : null
            );
    }

    public void Dispose() => _concurrencyLimit.Dispose();

    /// <summary>Returns the amtool version to use for an Alertmanager version, or null if amtool is not installed.</summary>
    public AlertmanagerVersion? FindToolVersion(AlertmanagerVersion version) =>
        _versions.Length == 0 ? null : _versions.Where(candidate => candidate >= version).DefaultIfEmpty(_versions[^1]).First();

    /// <summary>Returns the path of the amtool for an Alertmanager version, or null if amtool is not installed.</summary>
    public string? FindProgram(AlertmanagerVersion version) => FindToolVersion(version) is { } toolVersion ? GetPath(toolVersion) : null;

    /// <returns>The result, with secrets masked. It does not cover template files.</returns>
    public async Task<ToolResult> ValidateAsync(AlertmanagerVersion version, string text, CancellationToken cancellationToken)
    {
        if (FindToolVersion(version) is not { } toolVersion)
        {
            return new ToolResult.NotChecked("amtool is not installed");
        }

        var cacheKey = (version, ConfigurationFiles.ComputeDigest(text));
        if (_cache.TryGetValue(cacheKey, out var cachedResult))
        {
            return cachedResult;
        }

        if (CheckableText.RemoveTemplates(text) is not { } checkableText)
        {
            return new ToolResult.NotChecked("the operator cannot parse it to remove the template files");
        }

        await _concurrencyLimit.WaitAsync(cancellationToken);
        try
        {
            var (hasFinished, error) = await RunCheckConfigAsync(toolVersion, checkableText, cancellationToken);
            var toolResult = ToolResult
                .Interpret($"amtool {toolVersion}", CompareMinorReleases(toolVersion, version), hasFinished, error)
                .MaskSecrets(message => SensitiveConfigValues.MaskInMessage(message, text));
            if (hasFinished)
            {
                CacheResult(cacheKey, toolResult);
            }

            return toolResult;
        }
        finally
        {
            _concurrencyLimit.Release();
        }
    }

    private async Task<(bool HasFinished, string? Error)> RunCheckConfigAsync(
        AlertmanagerVersion toolVersion,
        string text,
        CancellationToken cancellationToken
    )
    {
        const string FailureSummary = "amtool: error: failed to validate 1 file(s)";
        var program = GetPath(toolVersion);
        var (hasFinished, output) = await ConfigurationTool.ValidateAsync(program, [text], ["check-config"], Limits, cancellationToken);
        return (hasFinished, output?.Replace(FailureSummary, "", StringComparison.Ordinal).Trim());
    }

    private string GetPath(AlertmanagerVersion toolVersion) => _standalonePath ?? Path.Combine(_folder, $"{toolVersion}", "amtool");

    private static int CompareMinorReleases(AlertmanagerVersion left, AlertmanagerVersion right) =>
        (left.Major, left.Minor).CompareTo((right.Major, right.Minor));

    private void CacheResult((AlertmanagerVersion, string) key, ToolResult toolResult)
    {
        if (_cache.Count >= MaxCachedResults)
        {
            _cache.Clear();
        }

        _cache[key] = toolResult;
    }
}
