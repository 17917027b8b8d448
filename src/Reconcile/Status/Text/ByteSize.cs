namespace GitOpsOperator.Reconcile.Status.Text;

/// <summary>Formats byte counts with the suffixes of Kubernetes quantities.</summary>
public static class ByteSize
{
    private static readonly string[] Units = ["B", "Ki", "Mi", "Gi", "Ti"];

    /// <summary>Formats a size with two or three digits: <c>24Mi</c>, <c>1.5Gi</c>.</summary>
    public static string Format(long bytes)
    {
        var size = (double)bytes;
        var unitIndex = 0;
        while (size >= 1024 && unitIndex < Units.Length - 1)
        {
            size /= 1024;
            unitIndex++;
        }

        var showsDecimal = size < 10 && unitIndex > 0;
        var numberFormat = showsDecimal ? "0.#" : "0";
        return size.ToString(numberFormat, CultureInfo.InvariantCulture) + Units[unitIndex];
    }
}
