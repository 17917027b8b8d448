using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.TestKit.ModelChecks;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>
/// Compares the recorded reconcile passes of a real Prometheus with the model's prediction for each pass. A briefly unresponsive process
/// does not count as a disagreement.
/// </summary>
internal sealed class RecordedPrometheus(IReadOnlyList<RecordedPass<GitOpsOperator.Monitoring.Planning.ServerFacts>> passes)
{
    private static readonly ImmutableSortedSet<string> Nothing = [PassParts.Nothing];

    public static async Task<RecordedPrometheus> ReadAsync(string path, CancellationToken cancellationToken) =>
        new(await RecordingFile.ReadAsync<GitOpsOperator.Monitoring.Planning.ServerFacts>(path, "prometheus", cancellationToken));

    public int Transitions => Math.Max(0, passes.Count - 1);

    /// <summary>Returns the observations that the model did not predict, in chronological order.</summary>
    public IEnumerable<string> Disagreements() =>
        passes
            .Zip(passes.Skip(1))
            .SelectMany(pair =>
                ObservationComparison
                    .Unknown(
                        pair.First.Facts.Seen,
                        pair.Second.Facts.Seen,
                        part => pair.First.Facts.Possible.GetValueOrDefault(part, Nothing),
                        part => part.EndsWith(" answers", StringComparison.Ordinal)
                    )
                    .Select(unknown => $"{pair.Second.At:O}: after '{pair.First.Decision}': {unknown}")
            );
}
