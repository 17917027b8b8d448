namespace GitOpsOperator.Domains.Prometheus.Checking;

/// <summary>Groups rule files into batches, because starting promtool takes longer than validating a typical file.</summary>
internal static class RuleBatches
{
    private const int MaxFiles = 200;

    /// <summary>The maximum total length of a batch in characters. A batch with only one file may exceed it.</summary>
    private const int MaxLength = 8 << 20;

    /// <summary>
    /// Validates the files in batches, and bisects each batch that fails. A single file is left to the caller, who needs its error message.
    /// </summary>
    public static async Task ValidateAsync(IEnumerable<string> texts, Func<string[], Task<bool>> tryValidate)
    {
        foreach (var batch in Split(texts).Where(batch => batch.Length > 1))
        {
            await BisectAsync(batch);
        }

        async Task BisectAsync(string[] batch)
        {
            if (!await tryValidate(batch) && batch.Length > 2)
            {
                var middle = batch.Length / 2;
                await BisectAsync(batch[..middle]);
                await BisectAsync(batch[middle..]);
            }
        }
    }

    internal static IEnumerable<string[]> Split(IEnumerable<string> texts)
    {
        var batch = new List<string>();
        var length = 0L;
        foreach (var text in texts)
        {
            var wouldBeTooLong = batch.Count > 0 && length + text.Length > MaxLength;
            if (batch.Count == MaxFiles || wouldBeTooLong)
            {
                yield return [.. batch];
                batch.Clear();
                length = 0;
            }

            batch.Add(text);
            length += text.Length;
        }

        if (batch.Count > 0)
        {
            yield return [.. batch];
        }
    }
}
