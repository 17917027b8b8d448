using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.Specs.Manifests;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>Reads and writes files of recorded reconcile passes.</summary>
internal static class RecordingFile
{
    /// <summary>Returns the recorded passes for the clusters of one domain.</summary>
    public static async Task<IReadOnlyList<RecordedPass<TFacts>>> ReadAsync<TFacts>(
        string path,
        string domain,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await File.ReadAllLinesAsync(path, cancellationToken))
                .Where(line => line.Contains($"\"Cluster\":\"{domain}/", StringComparison.Ordinal))
                .Select(line =>
                    JsonSerializer.Deserialize<RecordedPass<TFacts>>(line, PassRecorder.Options)
                    ?? throw new InvalidDataException($"{path} has a line without a pass")
                ),
        ];

    /// <summary>Writes the passes to a temporary file with the operator's recorder, and returns the result of reading that file.</summary>
    public static async Task<TRun> KeptAsync<TFacts, TRun>(
        ClusterKey cluster,
        IEnumerable<RecordedPass<TFacts>> passes,
        Func<string, Task<TRun>> read
    )
    {
        var folder = Directory.CreateTempSubdirectory("recording-");
        try
        {
            var file = Path.Combine(folder.FullName, "recording.jsonl");
            using (var recorder = new PassRecorder(file, TimeProvider.System, NullLogger<PassRecorder>.Instance))
            {
                foreach (var pass in passes)
                {
                    recorder.Record(cluster, pass.Decision, pass.Facts);
                }
            }

            return await read(file);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
