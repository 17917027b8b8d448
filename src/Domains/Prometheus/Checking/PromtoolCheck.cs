using System.Collections.Concurrent;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Checking;

namespace GitOpsOperator.Domains.Prometheus.Checking;

/// <summary>
/// Has Prometheus' own promtool read what Prometheus will be given: <c>FOLDER/VERSION/promtool</c>, of the same version where there is one,
/// else of the nearest of the same major version. The same content is read once.
/// </summary>
public sealed class PromtoolCheck : IDisposable
{
    /// <summary>
    /// The largest object that Kubernetes holds takes about a second; some expressions that anybody may write take for ever.
    /// </summary>
    private static readonly ReadingCost OfOneObject = new(TimeSpan.FromSeconds(5), 256L << 20);

    /// <summary>Ten thousand jobs take a few seconds.</summary>
    private static readonly ReadingCost OfAll = new(TimeSpan.FromSeconds(20), 384L << 20);

    /// <summary>Those that promtool knows as well; of any other it only complains.</summary>
    private static readonly string[] PromqlFeatures =
    [
        "promql-binop-fill-modifiers",
        "promql-delayed-name-removal",
        "promql-duration-expr",
        "promql-experimental-functions",
        "promql-extended-range-selectors",
    ];

    private const int MaxRemembered = 20_000;

    /// <summary>So many rule files are given to one process.</summary>
    private const int AtOnce = 200;

    /// <summary>Characters of rule files that are given to one process, unless one file has more.</summary>
    private const int LengthAtOnce = 8 << 20;

    private readonly ConcurrentDictionary<(PrometheusVersion, string), PromtoolFault?> _known = [];
    private readonly SemaphoreSlim _few = new(2);
    private readonly string _folder;
    private readonly PrometheusVersion[] _versions;

    /// <param name="folder">May be missing: then nothing is checked beforehand, and the running Prometheus is the only judge.</param>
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

    /// <summary>The promtool that reads for a version; null where there is none of its major version.</summary>
    public PrometheusVersion? Reader(PrometheusVersion version)
    {
        var ofMajor = _versions.Where(candidate => candidate.Major == version.Major).ToArray();
        return ofMajor.Length == 0 ? null : ofMajor.Where(candidate => candidate >= version).DefaultIfEmpty(ofMajor[^1]).First();
    }

    /// <summary>Whether it may not know all that this version does.</summary>
    public bool IsOlder(PrometheusVersion version) =>
        Reader(version) is { } reader && (reader.Major, reader.Minor).CompareTo((version.Major, version.Minor)) < 0;

    /// <param name="features">What <c>--enable-feature</c> of that Prometheus has: some functions are only there with one.</param>
    /// <returns>What is wrong with a rule file; null where nothing is, or nobody can say.</returns>
    public Task<PromtoolFault?> RulesAsync(
        PrometheusVersion version,
        string text,
        IEnumerable<string> features,
        CancellationToken cancellationToken
    ) => CheckAsync(version, [text], () => text, OfRules(features), OfOneObject, cancellationToken);

    /// <summary>
    /// Has many rule files read at once, since a start of promtool takes longer than most of them; those without a fault are known then.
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

        var command = OfRules(features);
        var unknown = texts.Distinct().Where(text => !_known.ContainsKey(KeyOf(reader, command, text))).ToArray();
        foreach (var some in Divide(unknown).Where(some => some.Length > 1))
        {
            await ReadTogetherAsync(reader, some, command, cancellationToken);
        }
    }

    /// <summary>Divides texts so that one run neither has many of them nor needs much room for their files.</summary>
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
    /// Half by half, until those with a fault are alone: they are read by themselves, for its words. Together they may take no more than
    /// one alone, so that one that takes for ever is soon found; those that are only large are read in smaller parts.
    /// </summary>
    private async Task ReadTogetherAsync(PrometheusVersion reader, string[] texts, string[] command, CancellationToken cancellationToken)
    {
        bool areGood;
        await _few.WaitAsync(cancellationToken);
        try
        {
            areGood = await ConfigurationTool.ReadAsync(ProgramOf(reader), texts, command, OfOneObject, cancellationToken) is (true, null);
        }
        finally
        {
            _few.Release();
        }

        if (areGood)
        {
            foreach (var text in texts)
            {
                Remember(KeyOf(reader, command, text), null);
            }
        }
        else if (texts.Length > 2)
        {
            await ReadTogetherAsync(reader, texts[..(texts.Length / 2)], command, cancellationToken);
            await ReadTogetherAsync(reader, texts[(texts.Length / 2)..], command, cancellationToken);
        }
    }

    /// <param name="content">Tells the text from others; one that is known need not be put together.</param>
    /// <param name="isAgent">It is for an agent, which takes less than a server.</param>
    /// <returns>What is wrong with a configuration; null where nothing is, or nobody can say.</returns>
    public Task<PromtoolFault?> ConfigurationAsync(
        PrometheusVersion version,
        IEnumerable<string> content,
        Func<string> text,
        bool isAgent,
        CancellationToken cancellationToken
    ) =>
        CheckAsync(
            version,
            content,
            text,
            ["check", "config", "--syntax-only", .. isAgent ? ["--agent"] : Array.Empty<string>()],
            OfAll,
            cancellationToken
        );

    private static string[] OfRules(IEnumerable<string> features) =>
        [
            .. features.Where(PromqlFeatures.Contains).Order(StringComparer.Ordinal).Select(feature => $"--enable-feature={feature}"),
            "check",
            "rules",
            "--lint=none",
        ];

    private static (PrometheusVersion, string) KeyOf(PrometheusVersion reader, string[] command, params IEnumerable<string> content) =>
        (reader, Digests.Combine(command.Concat(content)));

    private string ProgramOf(PrometheusVersion reader) => Path.Combine(_folder, reader.ToString(), "promtool");

    private PromtoolFault? Remember((PrometheusVersion, string) key, PromtoolFault? found)
    {
        if (_known.Count >= MaxRemembered)
        {
            _known.Clear();
        }

        return _known[key] = found;
    }

    private async Task<PromtoolFault?> CheckAsync(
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
            return null;
        }

        var key = KeyOf(reader, command, content);
        if (_known.TryGetValue(key, out var known))
        {
            return known;
        }

        await _few.WaitAsync(cancellationToken);
        try
        {
            // Another may have had it read while this one waited.
            if (_known.TryGetValue(key, out known))
            {
                return known;
            }

            var (isDone, said) = await ConfigurationTool.ReadAsync(ProgramOf(reader), [text()], command, limits, cancellationToken);
            var found = said is null ? null : PromtoolFault.Parse(said, IsOlder(version));
            if (!isDone)
            {
                return found! with { IsUnknown = true };
            }

            return Remember(key, found);
        }
        finally
        {
            _few.Release();
        }
    }
}
