namespace GitOpsOperator.Bench;

internal static class Medians
{
    /// <summary>Returns the middle value. The benchmarks use an odd number of runs.</summary>
    public static T Median<T>(this IEnumerable<T> values)
    {
        T[] sortedValues = [.. values.Order()];
        return sortedValues[sortedValues.Length / 2];
    }
}
