namespace GitOpsOperator.Operator.State;

/// <summary>The status of a commit that is being rolled out in waves.</summary>
/// <param name="Waves">The waves that contain changed clusters, in rollout order.</param>
public sealed record RolloutReport(string Revision, ImmutableArray<WaveReport> Waves)
{
    /// <summary>The reason why the rollout stopped and how to resume it, or null if the rollout is running.</summary>
    public string? Stopped { get; init; }

    public int Clusters => Waves.Sum(wave => wave.Clusters);

    public int Done => Waves.Sum(wave => wave.Done);

    public int Failed => Waves.Sum(wave => wave.Failed);

    /// <summary>A summary for display, such as <c>wave 2 of 3 (eu): 14 of 30 clusters done</c>.</summary>
    public string Summary
    {
        get
        {
            var finishedCount = Waves.TakeWhile(wave => wave.IsOver).Count();
            var waveIndex = Math.Min(finishedCount, Waves.Length - 1);
            var failedSuffix = Failed > 0 ? $", {Failed} failed" : "";
            return $"wave {waveIndex + 1} of {Waves.Length} ({Waves[waveIndex].Name}): {Done} of {Clusters} clusters done{failedSuffix}";
        }
    }

    public bool Equals(RolloutReport? other) =>
        other is not null && Revision == other.Revision && Stopped == other.Stopped && Waves.SequenceEqual(other.Waves);

    public override int GetHashCode() => HashCode.Combine(Revision, Stopped, Waves.Length);
}

/// <param name="Clusters">The number of clusters in the wave that the commit changes.</param>
/// <param name="Begun">The number of clusters that have started the change, regardless of the outcome.</param>
/// <param name="Done">The number of clusters that have converged and remained healthy for the soak time.</param>
/// <param name="Failed">The number of clusters that cannot complete the change.</param>
/// <param name="IsOver">Whether the next wave may start.</param>
public sealed record WaveReport(string Name, int Clusters, int Begun, int Done, int Failed, bool IsOver);
