using System.Collections.Concurrent;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Checking;
using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Alertmanager.Preview;

/// <summary>Runs <c>amtool config routes test</c>, and caches the results by content.</summary>
/// <param name="folder">The directory that contains <c>VERSION/amtool</c>.</param>
/// <param name="setting">The option or flag that sets the directory.</param>
internal sealed class AmtoolRouting(string folder, string setting)
{
    private const int MaxCachedCharacters = 2 << 20;

    private static readonly ParsingLimits Limits = new(TimeSpan.FromSeconds(10), 192 << 20);

    private readonly ConcurrentDictionary<string, string> _cache = [];
    private int _cachedCharacters;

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
        var toolVersion =
            version
            ?? throw new AlertRoutingException($"amtool is not installed. Set {setting} to a directory that contains VERSION/amtool");
        var key = ContentDigest.Compute([$"{toolVersion}", configuration, .. labels]);
        if (!_cache.TryGetValue(key, out var output))
        {
            // Do not report amtool's error, because it can quote a configuration that is stored in a Secret.
            output =
                await ConfigurationTool.ReadOutputAsync(
                    Path.Combine(folder, $"{toolVersion}", "amtool"),
                    configuration,
                    ["config", "routes", "test", .. labels, "--config.file"],
                    Limits,
                    cancellationToken
                ) ?? throw new AlertRoutingException($"amtool {toolVersion} cannot evaluate the routes");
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
