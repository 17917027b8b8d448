namespace GitOpsOperator.Specs.Values;

public static class ByteCount
{
    public static string Format(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / (1024.0 * 1024):0.#} MiB");
}
