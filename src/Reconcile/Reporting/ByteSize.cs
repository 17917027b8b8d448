namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>Formats byte counts with the suffixes of Kubernetes quantities.</summary>
public static class ByteSize
{
    private static readonly string[] Units = ["B", "Ki", "Mi", "Gi", "Ti"];

    /// <summary>Formats a size with two or three digits: <c>24Mi</c>, <c>1.5Gi</c>.</summary>
    public static string Format(long bytes)
    {
        var size = (double)bytes;
        var unit = 0;
        while (size >= 1024 && unit < Units.Length - 1)
        {
            size /= 1024;
            unit++;
        }

        return size.ToString(size < 10 && unit > 0 ? "0.#" : "0", CultureInfo.InvariantCulture) + Units[unit];
    }
}
