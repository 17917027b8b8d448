using System.Collections.Concurrent;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Checking;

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
    private static readonly ReadingCost SingleResourceLimits = new(TimeSpan.FromSeconds(5), 256L << 20);

    /// <summary>
    /// The time and memory limits for validating a whole configuration. Validating ten thousand scrape jobs takes a few seconds.
    /// </summary>
    private static readonly ReadingCost WholeConfigurationLimits = new(TimeSpan.FromSeconds(20), 384L << 20);

    /// <summary>The feature flags that promtool supports. promtool prints a warning for any other flag.</summary>
    private static readonly string[] PromqlFeatures =
    [
        "promql-binop-fill-modifiers",
        "promql-delayed-name-removal",
        "promql-duration-expr",
        "promql-experimental-functions",
        "promql-extended-range-selectors",
    ];

    private const int MaxRemembered = 20_000;

    /// <summary>The maximum number of rule files for one promtool process.</summary>
    private const int AtOnce = 200;

    /// <summary>
    /// The maximum total length, in characters, of the rule files for one promtool process. A batch with only one file may exceed this
    /// limit.
    /// </summary>
    private const int LengthAtOnce = 8 << 20;

    private readonly ConcurrentDictionary<(PrometheusVersion, string), ToolResult> _known = [];
    private readonly SemaphoreSlim _few = new(2);
    private readonly string _folder;
    private readonly PrometheusVersion[] _versions;

    /// <param name="folder">
    /// The folder that contains the promtool versions. If the folder does not exist, only the running Prometheus validates the files.
    /// </param>
    public PromtoolCheck(string folder)
    {
        _folder = folder;
        _versions = ConfigurationTool.VersionsIn<PrometheusVersion>(
            folder,
            "promtool",
            name => PrometheusVersion.TryParse(name, out var version) ? version : null
        );
    }

    public void Dispose() => _few.Dispose();

    /// <summary>
    /// Returns the promtool version to use for a Prometheus version. Returns null if no installed promtool has the same major version as
    /// that Prometheus.
    /// </summary>
    public PrometheusVersion? Reader(PrometheusVersion version)
    {
        var ofMajor = _versions.Where(candidate => candidate.Major == version.Major).ToArray();
        return ofMajor.Length == 0 ? null : ofMajor.Where(candidate => candidate >= version).DefaultIfEmpty(ofMajor[^1]).First();
    }

    /// <summary>
    /// Returns true if the available promtool is from an older minor release than the given Prometheus version. Such a promtool may not
    /// support every feature of that Prometheus.
    /// </summary>
    public bool IsOlder(PrometheusVersion version) => Reader(version) is { } reader && CompareReleases(reader, version) < 0;

    /// <param name="features">The <c>--enable-feature</c> values of the Prometheus. Some PromQL functions require a feature flag.</param>
    public Task<ToolResult> RulesAsync(
        PrometheusVersion version,
        string text,
        IEnumerable<string> features,
        CancellationToken cancellationToken
    ) => CheckAsync(version, [text], () => text, BuildRuleCheckArguments(features), SingleResourceLimits, cancellationToken);

    /// <summary>
    /// Validates many rule files in batches and caches the result for each valid file. Batching saves time, because starting promtool takes
    /// longer than validating a typical file.
    /// </summary>
    public async Task ReadAheadAsync(
        PrometheusVersion version,
        IEnumerable<string> texts,
        IEnumerable<string> features,
        CancellationToken cancellationToken
    )
    {
        if (Reader(version) is not { } reader)
        {
            return;
        }

        var command = BuildRuleCheckArguments(features);
        var unknown = texts.Distinct().Where(text => !_known.ContainsKey(KeyOf(version, command, text))).ToArray();
        foreach (var some in Divide(unknown).Where(some => some.Length > 1))
        {
            await ReadTogetherAsync(version, reader, some, command, cancellationToken);
        }
    }

    /// <summary>Splits the rule files into batches. Each batch is limited in both file count and total size.</summary>
    internal static IEnumerable<string[]> Divide(IEnumerable<string> texts)
    {
        var some = new List<string>();
        var length = 0L;
        foreach (var text in texts)
        {
            if (some.Count == AtOnce || (some.Count > 0 && length + text.Length > LengthAtOnce))
            {
                yield return [.. some];
                some.Clear();
                length = 0;
            }

            some.Add(text);
            length += text.Length;
        }

        if (some.Count > 0)
        {
            yield return [.. some];
        }
    }

    /// <summary>
    /// Validates a batch of rule files and bisects the batch if validation fails. Invalid files are later validated individually to obtain
    /// their error messages. A batch has the same time and memory limits as a single file, so a file that makes promtool hang is found
    /// quickly. If a valid batch exceeds those limits, its smaller parts pass after the split.
    /// </summary>
    private async Task ReadTogetherAsync(
        PrometheusVersion version,
        PrometheusVersion reader,
        string[] texts,
        string[] command,
        CancellationToken cancellationToken
    )
    {
        bool areGood;
        await _few.WaitAsync(cancellationToken);
        try
        {
            areGood =
                await ConfigurationTool.ReadAsync(ProgramOf(reader), texts, command, SingleResourceLimits, cancellationToken)
                    is (true, null);
        }
        finally
        {
            _few.Release();
        }

        if (areGood)
        {
            foreach (var text in texts)
            {
                Remember(KeyOf(version, command, text), Interpret(version, reader, isDone: true, error: null));
            }
        }
        else if (texts.Length > 2)
        {
            await ReadTogetherAsync(version, reader, texts[..(texts.Length / 2)], command, cancellationToken);
            await ReadTogetherAsync(version, reader, texts[(texts.Length / 2)..], command, cancellationToken);
        }
    }

    /// <param name="content">The strings that identify the configuration in the cache. On a cache hit, the full text is not built.</param>
    /// <param name="isAgent">True to validate for agent mode, which accepts fewer settings than server mode.</param>
    public Task<ToolResult> ConfigurationAsync(
        PrometheusVersion version,
        IEnumerable<string> content,
        Func<string> text,
        bool isAgent,
        CancellationToken cancellationToken
    ) => CheckAsync(version, content, text, BuildConfigurationCheckArguments(isAgent), WholeConfigurationLimits, cancellationToken);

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

    private static (PrometheusVersion, string) KeyOf(PrometheusVersion version, string[] command, params IEnumerable<string> content) =>
        (version, Digests.Combine(command.Concat(content)));

    private static int CompareReleases(PrometheusVersion reader, PrometheusVersion version) =>
        (reader.Major, reader.Minor).CompareTo((version.Major, version.Minor));

    private static ToolResult Interpret(PrometheusVersion version, PrometheusVersion reader, bool isDone, string? error) =>
        ToolResult.Interpret(
            $"promtool {reader}",
            CompareReleases(reader, version),
            isDone,
            error is null ? null : PromtoolError.RemovePosition(error)
        );

    private string ProgramOf(PrometheusVersion reader) => Path.Combine(_folder, reader.ToString(), "promtool");

    private ToolResult Remember((PrometheusVersion, string) key, ToolResult found)
    {
        if (_known.Count >= MaxRemembered)
        {
            _known.Clear();
        }

        return _known[key] = found;
    }

    private async Task<ToolResult> CheckAsync(
        PrometheusVersion version,
        IEnumerable<string> content,
        Func<string> text,
        string[] command,
        ReadingCost limits,
        CancellationToken cancellationToken
    )
    {
        if (Reader(version) is not { } reader)
        {
            return new ToolResult.NotChecked($"promtool {version.Major}.x is not installed");
        }

        var key = KeyOf(version, command, content);
        if (_known.TryGetValue(key, out var known))
        {
            return known;
        }

        await _few.WaitAsync(cancellationToken);
        try
        {
            // Another caller may have validated the same content while this call waited for the semaphore.
            if (_known.TryGetValue(key, out known))
            {
                return known;
            }

            var (isDone, error) = await ConfigurationTool.ReadAsync(ProgramOf(reader), [text()], command, limits, cancellationToken);
            var result = Interpret(version, reader, isDone, error);
            return isDone ? Remember(key, result) : result;
        }
        finally
        {
            _few.Release();
        }
    }
}
