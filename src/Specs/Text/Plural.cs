namespace GitOpsOperator.Specs.Text;

public static class Plural
{
    /// <summary>Returns a text such as "1 member" or "3 members". The noun must have a regular plural.</summary>
    public static string Format(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";
}
