using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// How far the clusters of one repository have followed it. It is written down before any of them follows, so that another life of the
/// operator goes on from there. Specs are named by their digests.
/// </summary>
internal sealed record Rollout
{
    public static readonly Rollout None = new();

    /// <summary>The revision that every cluster followed before; null before the first.</summary>
    public string? Base { get; init; }

    /// <summary>Clusters that have begun to follow something newer.</summary>
    public ImmutableSortedDictionary<ClusterKey, RolloutStart> Begun { get; init; } =
        ImmutableSortedDictionary<ClusterKey, RolloutStart>.Empty;

    /// <summary>What the clusters were changed from by the last rollout that has ended: the way back needs no proof.</summary>
    public ImmutableSortedDictionary<ClusterKey, string> Former { get; init; } = ImmutableSortedDictionary<ClusterKey, string>.Empty;

    /// <summary>
    /// A line for each revision, followed by the clusters that have begun to follow it: ten thousand have to fit into one ConfigMap.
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

    /// <summary>What <see cref="Write"/> wrote; a line that says nothing known is left out.</summary>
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

/// <summary>A cluster that has begun to follow a revision.</summary>
/// <param name="From">The last spec that has proved itself with it.</param>
/// <param name="To">The spec that it was given.</param>
internal sealed record RolloutStart(string Revision, string From, string To, DateTimeOffset At)
{
    /// <summary>It has converged and been healthy for its wave's soak time.</summary>
    public bool IsDone { get; init; }

    /// <summary>It has failed and was not healthy since, also if it is tried again now.</summary>
    public bool HasFailed { get; init; }
}
