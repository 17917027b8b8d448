namespace GitOpsOperator.TestKit.Tiers;

/// <summary>Reduces a large combination matrix if <c>TEST_SAMPLE</c> holds a seed, as it does in <c>make test-long</c>.</summary>
public static class MatrixSample
{
    public static int? Seed =>
        Environment.GetEnvironmentVariable("TEST_SAMPLE") is { Length: > 0 } seed ? int.Parse(seed, CultureInfo.InvariantCulture) : null;

    /// <summary>Returns random rows that together cover every value of every dimension. Without a seed, returns all rows.</summary>
    public static IEnumerable<TRow> SampleCovering<TRow>(this IEnumerable<TRow> rows, params Func<TRow, object>[] dimensions) =>
        Seed is { } seed ? rows.SampleCovering(seed, dimensions) : rows;

    public static IEnumerable<TRow> SampleCovering<TRow>(this IEnumerable<TRow> rows, int seed, params Func<TRow, object>[] dimensions)
    {
        var shuffled = rows.ToArray();
        new Random(seed).Shuffle(shuffled);
        var covered = new HashSet<(int Dimension, object Value)>();

        // Rows that cover the most new values come first, which keeps the sample small.
        for (var required = dimensions.Length; required > 0; required--)
        {
            foreach (var row in shuffled)
            {
                var newValues = dimensions.Select(dimension => dimension(row)).Index().Where(value => !covered.Contains(value)).ToArray();
                if (newValues.Length >= required)
                {
                    covered.UnionWith(newValues);
                    yield return row;
                }
            }
        }
    }
}
