namespace GitOpsOperator.Specs;

/// <summary>Hears what reading a revision costs. Each method throws to end the reading, and the reader then keeps nothing of it.</summary>
public interface IReadingMeter
{
    /// <summary>Called after each step of the work, with the estimated bytes that the step has added.</summary>
    void Spend(long bytes);

    /// <summary>Called with the result, before the reader keeps its files.</summary>
    void Finish(DesiredState state);
}
