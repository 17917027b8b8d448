using System.Collections.Concurrent;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Approvals;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Runs <c>amtool config routes test</c>, and caches the results by content.</summary>
/// <param name="findProgram">Returns the path of an amtool version, or null if amtool is not installed.</param>
/// <param name="installAdvice">The fix for a missing amtool.</param>
internal sealed class AmtoolRouting(Func<AlertmanagerVersion?, string?> findProgram, string installAdvice)
{
    private const int MaxCachedCharacters = 2 << 20;

    private static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(10), 192 << 20);

    private readonly ConcurrentDictionary<string, string> _cache = [];
    private int _cachedCharacters;

    /// <param name="folder">The directory that contains <c>VERSION/amtool</c>.</param>
    /// <param name="setting">The option or flag that sets the directory.</param>
    public AmtoolRouting(string folder, string setting)
        : this(
            version => version is null ? null : Path.Combine(folder, $"{version}", "amtool"),
            $"Set {setting} to a directory that contains VERSION/amtool"
        ) { }

    /// <summary>Returns the names of the receivers for a set of labels. Receiver names must not contain commas.</summary>
    /// <param name="version">The amtool version to run, or null if amtool is not installed.</param>
    /// <param name="labels">The labels as equality matchers.</param>
    /// <exception cref="AlertRoutingException">amtool is missing or fails.</exception>
    public async Task<string[]> TestRoutesAsync(
        AlertmanagerVersion? version,
        string configuration,
        IReadOnlyCollection<string> labels,
        CancellationToken cancellationToken
    )
    {
        var program = findProgram(version) ?? throw new AlertRoutingException($"amtool is not installed. {installAdvice}");
        var key = ContentDigest.Compute([program, configuration, .. labels]);
        if (!_cache.TryGetValue(key, out var output))
        {
            // Do not report amtool's error, because it can quote a configuration that is stored in a Secret.
            output =
                await ConfigurationTool.ReadOutputAsync(
                    program,
                    configuration,
                    ["config", "routes", "test", .. labels, "--config.file"],
                    Limits,
                    cancellationToken
                ) ?? throw new AlertRoutingException("amtool cannot evaluate the routes");
            Store(key, output);
        }

        return output.Trim().Split(',');
    }

    private void Store(string key, string output)
    {
        if (Interlocked.Add(ref _cachedCharacters, key.Length + output.Length) > MaxCachedCharacters)
        {
            _cache.Clear();
            Interlocked.Exchange(ref _cachedCharacters, 0);
        }

        _cache[key] = output;
    }
}
