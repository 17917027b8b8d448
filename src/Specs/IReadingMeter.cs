namespace GitOpsOperator.Specs;

/// <summary>
/// Tracks the cost of reading a revision. Either method can throw to abort the read, and the reader then discards the revision.
/// </summary>
public interface IReadingMeter
{
    /// <summary>Called after each step of the read with the estimated number of bytes that the step added.</summary>
    void Spend(long bytes);

    /// <summary>Called with the result before the reader caches the files.</summary>
    void Finish(DesiredState state);
}
