using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// The persistent state of a repository's rollout. The state is stored before any cluster starts a change, so that the operator can resume
/// after a restart. Specs are identified by their digests.
/// </summary>
internal sealed record Rollout
{
    public static readonly Rollout None = new();

    /// <summary>The revision that all clusters had before the rollout, or null if no revision has been applied yet.</summary>
    public string? Base { get; init; }

    /// <summary>The clusters that have started to apply a newer revision.</summary>
    public ImmutableSortedDictionary<ClusterKey, RolloutStart> Begun { get; init; } =
        ImmutableSortedDictionary<ClusterKey, RolloutStart>.Empty;

    /// <summary>
    /// The digest of each cluster's spec from before the last completed rollout. A cluster that rolls back to that spec does not wait for
    /// its wave.
    /// </summary>
    public ImmutableSortedDictionary<ClusterKey, string> Former { get; init; } = ImmutableSortedDictionary<ClusterKey, string>.Empty;

    /// <summary>
    /// Serializes the rollout state. Clusters are grouped by revision so that each commit ID is written only once. This format lets 10,000
    /// clusters fit in one ConfigMap.
    /// </summary>
    public string Write() =>
        string.Join(
            '\n',
            [
                $"base {Base}",
                .. Begun
                    .GroupBy(entry => entry.Value.Revision, StringComparer.Ordinal)
                    .OrderBy(group => group.Key, StringComparer.Ordinal)
                    .SelectMany(group =>
                        group
                            .Select(entry =>
                                string.Create(
                                    CultureInfo.InvariantCulture,
                                    $"{entry.Key} {entry.Value.From} {entry.Value.To} {entry.Value.At.ToUnixTimeSeconds()}"
                                )
                                + (entry.Value.IsDone ? " done" : "")
                                + (entry.Value.HasFailed ? " failed" : "")
                            )
                            .Prepend($"revision {group.Key}")
                    ),
                .. Former.Select(entry => $"former {entry.Key} {entry.Value}"),
            ]
        );

    /// <summary>Parses the output of <see cref="Write"/>. Unrecognized lines are ignored.</summary>
    public static Rollout Read(string text)
    {
        var @base = (string?)null;
        var revision = "";
        var begun = ImmutableSortedDictionary.CreateBuilder<ClusterKey, RolloutStart>();
        var former = ImmutableSortedDictionary.CreateBuilder<ClusterKey, string>();
        foreach (var line in text.Split('\n'))
        {
            switch (line.Split(' '))
            {
                case ["base", var commit]:
                    @base = commit.Length > 0 ? commit : null;
                    break;
                case ["revision", var commit]:
                    revision = commit;
                    break;
                case ["former", var name, var digest] when ClusterKey.TryParse(name, out var cluster):
                    former[cluster] = digest;
                    break;
                case [var name, var from, var to, var at, .. var rest]
                    when ClusterKey.TryParse(name, out var cluster)
                        && long.TryParse(at, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds):
                    begun[cluster] = new(revision, from, to, DateTimeOffset.FromUnixTimeSeconds(seconds))
                    {
                        IsDone = rest.Contains("done"),
                        HasFailed = rest.Contains("failed"),
                    };
                    break;
            }
        }

        return new()
        {
            Base = @base,
            Begun = begun.ToImmutable(),
            Former = former.ToImmutable(),
        };
    }
}

/// <summary>The state of a cluster that has started to apply a revision.</summary>
/// <param name="From">The cluster's last known good spec.</param>
/// <param name="To">The spec that is being applied.</param>
internal sealed record RolloutStart(string Revision, string From, string To, DateTimeOffset At)
{
    /// <summary>True if the cluster has converged and remained healthy for its wave's soak time.</summary>
    public bool IsDone { get; init; }

    /// <summary>True if the cluster failed and has not become healthy again. The flag remains set during a retry.</summary>
    public bool HasFailed { get; init; }
}
