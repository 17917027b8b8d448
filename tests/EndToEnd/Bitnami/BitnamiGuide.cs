namespace GitOpsOperator.EndToEnd.Tests.Bitnami;

internal static class BitnamiGuide
{
    /// <summary>Returns the guide's manifest of a kind, with the namespace and the resources of the sandbox.</summary>
    public static string ReadManifest(string kind) =>
        File.ReadAllText(Checkout.File("docs", "bitnami.md"))
            .Split("```")
            .Single(block =>
                block.StartsWith("yaml\n", StringComparison.Ordinal) && block.Contains($"kind: {kind}\n", StringComparison.Ordinal)
            )["yaml\n".Length..]
            .With("shop", "default")
            .Replace("8Gi", "1Gi", StringComparison.Ordinal)
            .Replace("2Gi", "256Mi", StringComparison.Ordinal);

    /// <summary>Replaces a text, and fails if the guide no longer contains it.</summary>
    public static string With(this string manifest, string oldText, string newText)
    {
        Assert.Contains(oldText, manifest, StringComparison.Ordinal);
        return manifest.Replace(oldText, newText, StringComparison.Ordinal);
    }

    /// <summary>Removes the lines that start with one of the fields.</summary>
    public static string Without(this string manifest, params string[] fields) =>
        string.Join('\n', manifest.Split('\n').Where(line => !fields.Contains(line.Split(':')[0].Trim())));
}
