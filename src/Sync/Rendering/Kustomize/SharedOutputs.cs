using System.Collections.Concurrent;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Keeps Kustomize's complete outputs for the duration of one command. A preview reads a build for its manifests and for its releases, and
/// most builds are the same in both revisions.
/// </summary>
/// <param name="folder">A temporary folder that only the current user can read, because an output can contain Secrets.</param>
internal sealed class SharedOutputs(string folder)
{
    private readonly ConcurrentDictionary<string, Lazy<ProgramExit>> _exitsByKey = [];

    public bool HasSucceeded(BuildInput input) => _exitsByKey.GetValueOrDefault(input.Key) is { Value.Error: null };

    /// <summary>Runs a build only for the first caller. Other threads wait for its result.</summary>
    /// <param name="run">Receives the path of the output file.</param>
    public (ProgramExit Exit, string OutputFile) GetOrRun(BuildInput input, Func<string, ProgramExit> run)
    {
        var outputFile = Path.Combine(folder, $"{input.Key}.yaml");
        return (_exitsByKey.GetOrAdd(input.Key, new Lazy<ProgramExit>(() => run(outputFile))).Value, outputFile);
    }
}
