namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// Tracks the cost of reading a Git revision. Either method can throw an exception to abort the read. The reader discards an aborted
/// revision.
/// </summary>
public interface IReadingMeter
{
    /// <summary>Called after each step of the read.</summary>
    /// <param name="bytes">The estimated additional memory that the step used.</param>
    void TrackMemory(long bytes);

    /// <summary>Called when the read is complete, before the reader caches the parsed files.</summary>
    void FinishReading(DesiredState state);
}
