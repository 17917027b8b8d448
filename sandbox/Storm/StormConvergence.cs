namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Waits for the clusters of a storm to converge, with the help of the simulated administrator.</summary>
internal static class StormConvergence
{
    /// <summary>
    /// Waits until the operator reports that both clusters have converged. Returns null on success, or the last status after a timeout.
    /// </summary>
    public static async Task<string?> WaitAsync(
        StormContext scene,
        StormAdministrator person,
        TimeSpan within,
        CancellationToken cancellationToken
    )
    {
        var startedAt = scene.Time.GetTimestamp();
        string? left = null;
        while (scene.Time.GetElapsedTime(startedAt) < within)
        {
            await scene.EndDueAsync(cancellationToken);
            await person.LookAsync(cancellationToken);
            left = await DescribeUnconvergedAsync(scene, DesiredCluster.Canary, 1, cancellationToken)
                ?? await DescribeUnconvergedAsync(scene, DesiredCluster.Name, scene.Desired.Size, cancellationToken)
                ?? scene.Damaged.Keys.Select(member => $"{member} is still damaged").FirstOrDefault();
            if (left is null)
            {
                return null;
            }

            await Task.Delay(StormAdministrator.Interval, scene.Time, cancellationToken);
        }

        return left;
    }

    /// <summary>Returns a cluster's status, or null if the cluster has converged to its latest manifest.</summary>
    private static async Task<string?> DescribeUnconvergedAsync(
        StormContext scene,
        string cluster,
        int size,
        CancellationToken cancellationToken
    )
    {
        var status = await scene.Desired.StatusAsync(cluster, cancellationToken);
        var hasConverged =
            status is { Phase: "Converged" }
            && scene.Desired.IsCurrent(cluster, status.Revision)
            && status.Members.Count(member => member.Healthy) == size;
        return hasConverged ? null : $"{cluster}: {status?.ToString() ?? "the operator has not reported a status"}";
    }
}
