namespace GitOpsOperator.Domains.Alertmanager.Rendering;

/// <summary>Parses sizes in the format of prometheus-operator manifests. All units are powers of 1024, so MB and MiB are equal.</summary>
internal static class ByteSize
{
    private const string Powers = "BKMGTPE";

    /// <returns>The size in bytes, or null if the text is null.</returns>
    public static long? Parse(string? text)
    {
        if (text is null)
        {
            return null;
        }

        var digits = text.TrimEnd('B', 'i', 'K', 'M', 'G', 'T', 'P', 'E');
        var unit = text.Length > digits.Length ? text[digits.Length] : 'B';
        return (long)(double.Parse(digits, CultureInfo.InvariantCulture) * Math.Pow(1024, Powers.IndexOf(unit, StringComparison.Ordinal)));
    }
}
