using System.Runtime.CompilerServices;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Runs property-based tests on valid manifests. Manifests that have exposed a bug are stored in the <c>Found</c> folder next to this file
/// and are tested first.
/// </summary>
public static class Property
{
    /// <summary>The maximum number of candidates to try while shrinking a failing manifest.</summary>
    private const int MaxAttempts = 5_000;

    private const int MaxLineLength = 400;

    /// <summary>
    /// Checks a property against stored and newly generated manifests. A generated manifest that violates the property is shrunk before it
    /// is reported.
    /// </summary>
    /// <param name="count">The number of manifests to generate.</param>
    /// <param name="broken">
    /// Returns a description of the violation, or null if the property holds. An exception counts as a violation.
    /// </param>
    public static void Holds(
        ManifestGenerator generator,
        int count,
        Func<AcceptedManifest, string?> broken,
        [CallerMemberName] string name = ""
    )
    {
        foreach (var (path, document) in Found(generator))
        {
            if (FindError(document, broken) is { } error)
            {
                Assert.Fail($"{path}: {error}");
            }
        }

        var first = TestSeed.Choose();
        for (var seed = first; seed < first + count; seed++)
        {
            var document = generator.Create(seed);
            if (FindError(document, broken) is { } error)
            {
                (document, error) = Smallest(generator, document, error, broken);
                Assert.Fail(
                    $"{error}\n\n{Shortened(document.Yaml)}\nTEST_SEED={seed} makes it; all of it is in {Keep(name, document)}. "
                        + "Once it is mended, keep it in tests/TestKit/Manifests/Found."
                );
            }
        }

        var refused = string.Join(", ", generator.Refused.OrderByDescending(rule => rule.Value).Select(rule => $"{rule.Value} {rule.Key}"));
        TestContext.Current.TestOutputHelper?.WriteLine($"{count} documents; changes that were refused: {refused}");
        Assert.False(generator.IsMostlyRefused, $"More than half of the changes were refused, so hardly anything was tried: {refused}");
    }

    /// <summary>Returns the stored manifests that are valid and have the generator's kind.</summary>
    public static IEnumerable<(string Path, AcceptedManifest Document)> Found(ManifestGenerator generator)
    {
        foreach (var path in Directory.EnumerateFiles(Checkout.File("tests", "TestKit", "Manifests", "Found"), "*.yaml").Order())
        {
            var text = File.ReadAllText(path);
            if (text.Contains($"kind: {generator.Kind}\n", StringComparison.Ordinal) && generator.Accept(text) is { } document)
            {
                yield return (path, document);
            }
        }
    }

    private static string? FindError(AcceptedManifest document, Func<AcceptedManifest, string?> broken)
    {
        try
        {
            return broken(document);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // The top stack frames are enough to identify the failing code.
            return string.Join('\n', thrown.ToString().Split('\n').Take(4));
        }
    }

    /// <summary>Shrinks a manifest by removing content that is not needed to violate the property.</summary>
    private static (AcceptedManifest Document, string Error) Smallest(
        ManifestGenerator generator,
        AcceptedManifest document,
        string error,
        Func<AcceptedManifest, string?> broken
    )
    {
        var attempts = 0;
        while (true)
        {
            var smaller = SmallerManifests
                .Of(document.Root!)
                .TakeWhile(_ => attempts++ < MaxAttempts)
                .Select(generator.Accept)
                .OfType<AcceptedManifest>()
                .Select(candidate => (Document: candidate, Error: FindError(candidate, broken)))
                .FirstOrDefault(candidate => candidate.Error is not null);
            if (smaller.Error is null)
            {
                return (document, error);
            }

            document = smaller.Document;
            error = smaller.Error;
        }
    }

    private static string Keep(string name, AcceptedManifest document)
    {
        var path = Checkout.File("out", "found", $"{name}.yaml");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, document.Yaml);
        return path;
    }

    private static string Shortened(string yaml) =>
        string.Join(
            '\n',
            yaml.Split('\n').Select(line => line.Length <= MaxLineLength ? line : $"{line[..MaxLineLength]}… ({line.Length})")
        );
}
