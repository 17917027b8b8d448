namespace GitOpsOperator.Demo.Environments;

internal static class KubectlRun
{
    private static readonly TimeSpan DeletionLimit = TimeSpan.FromMinutes(6);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Runs kubectl and returns its output.</summary>
    /// <param name="program">The program and the flags that select the cluster.</param>
    /// <exception cref="DemoFailedException">kubectl has failed, or a deletion has not finished.</exception>
    public static async Task<string> OutputAsync(string[] program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        Task<string> RunAsync(IEnumerable<string> words) => ProgramRun.OutputAsync([.. program, .. words], null, cancellationToken);
        if (!WaitsForReplaceableObject(arguments))
        {
            return await RunAsync(arguments);
        }

        // If a controller replaces an object just as kubectl begins to watch it, kubectl waits for the deletion of the replacement
        // (https://github.com/kubernetes/kubectl/issues/1803). A replacement has no deletion timestamp.
        var output = await RunAsync([.. arguments, "--wait=false", "--output=name"]);
        var names = output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var namespaceFlag = arguments.SkipWhile(word => word is not ("-n" or "--namespace")).Take(2);
        string[] query = ["get", .. names, .. namespaceFlag, "--ignore-not-found", "--output=jsonpath={..deletionTimestamp}"];
        using var deadline = new CancellationTokenSource(DeletionLimit);
        while (names.Length > 0 && (await RunAsync(query)).Length > 0)
        {
            if (deadline.IsCancellationRequested)
            {
                throw new DemoFailedException($"The deletion of {string.Join(", ", names)} has not finished");
            }

            await Task.Delay(PollInterval, cancellationToken);
        }

        return output;
    }

    private static bool WaitsForReplaceableObject(IReadOnlyList<string> arguments)
    {
        var kind = arguments.SkipWhile(word => word != "delete").ElementAtOrDefault(1) ?? "";
        var isReplaceable = kind.StartsWith("pod", StringComparison.Ordinal) || kind.StartsWith("statefulset", StringComparison.Ordinal);
        return isReplaceable && !arguments.Any(word => word.StartsWith("--wait", StringComparison.Ordinal));
    }
}
