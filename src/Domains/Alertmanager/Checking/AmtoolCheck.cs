using System.Collections.Concurrent;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Reconcile.Checking;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// Has Alertmanager's own amtool read what Alertmanager will be given: <c>FOLDER/VERSION/amtool</c>, of the same version where there is
/// one, else of the next newer one, else of the newest. The same content is read once.
/// </summary>
public sealed class AmtoolCheck : IDisposable
{
    private const int MaxRemembered = 2_000;

    /// <summary>Thousands of receivers take a second. The memory is less than half of the operator's container.</summary>
    private static readonly ReadingCost Limits = new(TimeSpan.FromSeconds(20), 192 << 20);

    private readonly ConcurrentDictionary<(AlertmanagerVersion, string), string?> _known = [];
    private readonly SemaphoreSlim _few = new(2);
    private readonly string _folder;
    private readonly AlertmanagerVersion[] _versions;

    /// <param name="folder">May be missing: then nothing is checked beforehand, and the running Alertmanager is the only judge.</param>
    public AmtoolCheck(string folder)
    {
        _folder = folder;
        _versions = ConfigurationTool.VersionsIn<AlertmanagerVersion>(
            folder,
            "amtool",
            name => AlertmanagerVersion.TryParse(name, out var version) ? version : null
        );
    }

    public void Dispose() => _few.Dispose();

    /// <summary>The amtool that reads for a version; null where there is none at all.</summary>
    public AlertmanagerVersion? Reader(AlertmanagerVersion version) =>
        _versions.Length == 0 ? null : _versions.Where(candidate => candidate >= version).DefaultIfEmpty(_versions[^1]).First();

    /// <summary>Whether it may not know all that this version does, so that what it says is no refusal.</summary>
    public bool IsOlder(AlertmanagerVersion version) =>
        Reader(version) is { } reader && (reader.Major, reader.Minor).CompareTo((version.Major, version.Minor)) < 0;

    /// <returns>What is wrong with a configuration, without what is secret in it; null where nothing is, or nobody can say.</returns>
    public async Task<string?> ConfigurationAsync(AlertmanagerVersion version, string text, CancellationToken cancellationToken)
    {
        if (Reader(version) is not { } reader)
        {
            return null;
        }

        var key = (reader, ConfigurationFiles.DigestOf(text));
        if (_known.TryGetValue(key, out var known))
        {
            return known;
        }

        if (CheckableText.Create(text) is not { } checkable)
        {
            return null;
        }

        await _few.WaitAsync(cancellationToken);
        try
        {
            var program = Path.Combine(_folder, reader.ToString(), "amtool");
            var (isDone, said) = await ConfigurationTool.ReadAsync(program, [checkable], ["check-config"], Limits, cancellationToken);
            if (!isDone)
            {
                return null;
            }

            if (_known.Count >= MaxRemembered)
            {
                _known.Clear();
            }

            var fault = said?.Replace("amtool: error: failed to validate 1 file(s)", "", StringComparison.Ordinal).Trim();
            return _known[key] = fault is null ? null : SensitiveConfigValues.MaskIn(fault, text);
        }
        finally
        {
            _few.Release();
        }
    }
}
