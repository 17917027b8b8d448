using System.Collections.Concurrent;
using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Prometheus.Checking;

/// <summary>
/// Validates configuration and rule files with <c>FOLDER/VERSION/promtool</c>. If no promtool matches the Prometheus version exactly, the
/// nearest promtool with the same major version is used. Results are cached by file content.
/// </summary>
public sealed class PromtoolCheck : IDisposable
{
    /// <summary>
    /// The time and memory limits for validating one resource. Validating the largest possible Kubernetes object takes about a second, but
    /// promtool never finishes on some user-written expressions.
    /// </summary>
    private static readonly ParsingLimits SingleResourceLimits = new(TimeSpan.FromSeconds(5), 256L << 20);

    /// <summary>
    /// The time and memory limits for validating a whole configuration. Validating ten thousand scrape jobs takes a few seconds.
    /// </summary>
    internal static readonly ParsingLimits ConfigurationLimits = new(TimeSpan.FromSeconds(20), 384L << 20);

    /// <summary>The feature flags that promtool supports. promtool prints a warning for any other flag.</summary>
    private static readonly string[] PromqlFeatures =
    [
        "promql-binop-fill-modifiers",
        "promql-delayed-name-removal",
        "promql-duration-expr",
        "promql-experimental-functions",
        "promql-extended-range-selectors",
    ];

    private const int MaxCacheEntries = 20_000;

    private const int MaxValidParts = 100_000;

    private readonly ConcurrentDictionary<(PrometheusVersion, string), ToolResult> _cache = [];
    private readonly ConcurrentDictionary<(PrometheusVersion, string), bool> _validParts = [];
    private readonly SemaphoreSlim _processSlots = new(2);
    private readonly string _folder;
    private readonly string? _standalonePath;
    private readonly PrometheusVersion[] _versions;

    /// <param name="folder">
    /// The folder that contains the promtool versions. If the folder does not exist, only the running Prometheus validates the files.
    /// </param>
    /// <param name="standalone">The program to use instead of the folder.</param>
    public PromtoolCheck(string folder, StandaloneTool? standalone = null)
    {
        _folder = folder;
        _standalonePath = standalone?.Path;
        _versions = standalone is not null
            ? [PrometheusVersion.Parse(standalone.Version)]
            : ConfigurationTool.ListVersions<PrometheusVersion>(folder, "promtool", name =>
                PrometheusVersion.TryParse(name, out var version) ? version : null
            );
    }

    public PrometheusVersion? StandaloneVersion => _standalonePath is null ? null : _versions[0];

    public void Dispose() => _processSlots.Dispose();

    /// <summary>
    /// Returns the promtool version to use for a Prometheus version. Returns null if no installed promtool has the same major version as
    /// that Prometheus.
    /// </summary>
    public PrometheusVersion? FindToolVersion(PrometheusVersion version)
    {
        var sameMajorVersions = _versions.Where(candidate => candidate.Major == version.Major).ToArray();
        return sameMajorVersions.Length == 0
            ? null
            : sameMajorVersions.Where(candidate => candidate >= version).DefaultIfEmpty(sameMajorVersions[^1]).First();
    }

    /// <summary>
    /// Returns true if the available promtool is from an older minor release than the given Prometheus version. Such a promtool may not
    /// support every feature of that Prometheus.
    /// </summary>
    public bool IsToolOlder(PrometheusVersion version) =>
        FindToolVersion(version) is { } toolVersion && CompareReleases(toolVersion, version) < 0;

    /// <param name="features">The <c>--enable-feature</c> values of the Prometheus. Some PromQL functions require a feature flag.</param>
    public Task<ToolResult> CheckRulesAsync(
        PrometheusVersion version,
        string text,
        IEnumerable<string> features,
        CancellationToken cancellationToken
    ) => ValidateWithCacheAsync(version, [text], () => text, BuildRuleCheckArguments(features), SingleResourceLimits, cancellationToken);

    /// <summary>
    /// Validates many rule files in batches and caches the result for each valid file. A batch has the limits of a single file, so a file
    /// that makes promtool hang is found quickly. If a valid batch exceeds those limits, its halves pass.
    /// </summary>
    public async Task CacheValidRulesInBatchesAsync(
        PrometheusVersion version,
        IEnumerable<string> texts,
        IEnumerable<string> features,
        CancellationToken cancellationToken
    )
    {
        if (FindToolVersion(version) is not { } toolVersion)
        {
            return;
        }

        var arguments = BuildRuleCheckArguments(features);
        var uncachedTexts = texts.Distinct().Where(text => !_cache.ContainsKey(GetCacheKey(version, arguments, text))).ToArray();
        await RuleBatches.ValidateAsync(uncachedTexts, TryCacheAsync);

        async Task<bool> TryCacheAsync(string[] batch)
        {
            if (!await AreAllFilesValidAsync(toolVersion, batch, arguments, cancellationToken))
            {
                return false;
            }

            foreach (var text in batch)
            {
                CacheResult(GetCacheKey(version, arguments, text), InterpretResult(version, toolVersion, isDone: true, error: null));
            }

            return true;
        }
    }

    private async Task<bool> AreAllFilesValidAsync(
        PrometheusVersion toolVersion,
        string[] texts,
        string[] arguments,
        CancellationToken cancellationToken
    )
    {
        await _processSlots.WaitAsync(cancellationToken);
        try
        {
            var toolPath = GetToolPath(toolVersion);
            var (isDone, error) = await ConfigurationTool.ValidateAsync(
                toolPath,
                texts,
                arguments,
                SingleResourceLimits,
                cancellationToken
            );
            return isDone && error is null;
        }
        finally
        {
            _processSlots.Release();
        }
    }

    /// <param name="cacheKeyParts">
    /// The strings that identify the configuration in the cache. On a cache hit, the full text is not built.
    /// </param>
    /// <param name="isAgent">True to validate for agent mode, which accepts fewer settings than server mode.</param>
    public Task<ToolResult> CheckConfigurationAsync(
        PrometheusVersion version,
        IEnumerable<string> cacheKeyParts,
        Func<string> renderText,
        bool isAgent,
        CancellationToken cancellationToken
    ) =>
        ValidateWithCacheAsync(
            version,
            cacheKeyParts,
            renderText,
            BuildConfigurationCheckArguments(isAgent),
            ConfigurationLimits,
            cancellationToken
        );

    /// <summary>Returns true if a part of a configuration was in a file that passed an earlier validation.</summary>
    internal bool IsValidPart(PrometheusVersion version, string digest) => _validParts.ContainsKey((version, digest));

    internal void RecordValidParts(PrometheusVersion version, IEnumerable<string> digests)
    {
        if (_validParts.Count >= MaxValidParts)
        {
            _validParts.Clear();
        }

        foreach (var digest in digests)
        {
            _validParts[(version, digest)] = true;
        }
    }

    /// <summary>A full check also requires each credentials file to exist, although Prometheus starts without them.</summary>
    internal static string[] BuildConfigurationCheckArguments(bool isAgent) =>
        ["check", "config", "--syntax-only", .. isAgent ? ["--agent"] : Array.Empty<string>()];

    internal static string[] BuildRuleCheckArguments(IEnumerable<string> features) =>
        [
            .. features.Where(PromqlFeatures.Contains).Order(StringComparer.Ordinal).Select(feature => $"--enable-feature={feature}"),
            "check",
            "rules",
            "--lint=none",
        ];

    private static (PrometheusVersion, string) GetCacheKey(
        PrometheusVersion version,
        string[] arguments,
        params IEnumerable<string> cacheKeyParts
    ) => (version, Digests.HashParts(arguments.Concat(cacheKeyParts)));

    internal static int CompareReleases(PrometheusVersion toolVersion, PrometheusVersion version) =>
        (toolVersion.Major, toolVersion.Minor).CompareTo((version.Major, version.Minor));

    private static ToolResult InterpretResult(PrometheusVersion version, PrometheusVersion toolVersion, bool isDone, string? error) =>
        ToolResult.Interpret(
            $"promtool {toolVersion}",
            CompareReleases(toolVersion, version),
            isDone,
            error is null ? null : PromtoolError.RemovePosition(error)
        );

    private string GetToolPath(PrometheusVersion toolVersion) =>
        _standalonePath ?? Path.Combine(_folder, toolVersion.ToString(), "promtool");

    private ToolResult CacheResult((PrometheusVersion, string) key, ToolResult toolResult)
    {
        if (_cache.Count >= MaxCacheEntries)
        {
            _cache.Clear();
        }

        _cache[key] = toolResult;
        return toolResult;
    }

    private async Task<ToolResult> ValidateWithCacheAsync(
        PrometheusVersion version,
        IEnumerable<string> cacheKeyParts,
        Func<string> text,
        string[] arguments,
        ParsingLimits limits,
        CancellationToken cancellationToken
    )
    {
        if (FindToolVersion(version) is not { } toolVersion)
        {
            return new ToolResult.NotChecked($"promtool {version.Major}.x is not installed");
        }

        var key = GetCacheKey(version, arguments, cacheKeyParts);
        if (_cache.TryGetValue(key, out var cachedResult))
        {
            return cachedResult;
        }

        await _processSlots.WaitAsync(cancellationToken);
        try
        {
            // Another caller may have validated the same content while this call waited for the semaphore.
            if (_cache.TryGetValue(key, out cachedResult))
            {
                return cachedResult;
            }

            var toolPath = GetToolPath(toolVersion);
            var (isDone, error) = await ConfigurationTool.ValidateAsync(toolPath, [text()], arguments, limits, cancellationToken);
            var toolResult = InterpretResult(version, toolVersion, isDone, error);
            return isDone ? CacheResult(key, toolResult) : toolResult;
        }
        finally
        {
            _processSlots.Release();
        }
    }
}
