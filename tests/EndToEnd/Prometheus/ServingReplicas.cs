namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Counts the pods that Kubernetes reports as ready.</summary>
internal static class ServingReplicas
{
    public static async Task<int> CountAsync(PrometheusRun run, string selector, CancellationToken cancellationToken)
    {
        using var pods = JsonDocument.Parse(await run.KubectlAsync(["get", "pods", "-l", selector, "-o", "json"], cancellationToken));
        return pods
            .RootElement.GetProperty("items")
            .EnumerateArray()
            .Count(pod =>
                pod.GetProperty("status").TryGetProperty("conditions", out var conditions)
                && conditions
                    .EnumerateArray()
                    .Any(condition =>
                        condition.GetProperty("type").GetString() == "Ready" && condition.GetProperty("status").GetString() == "True"
                    )
            );
    }

    /// <summary>Polls until the token is canceled, and returns the lowest number of ready pods that it observed.</summary>
    public static async Task<int> LeastAsync(PrometheusRun run, string selector, CancellationToken cancellationToken)
    {
        var least = int.MaxValue;
        try
        {
            while (true)
            {
                least = Math.Min(least, await CountAsync(run, selector, cancellationToken));
                await Task.Delay(200, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            return least;
        }
    }
}
