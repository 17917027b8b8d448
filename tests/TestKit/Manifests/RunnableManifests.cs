using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Generates manifests for servers that a test can start as a process. Starting a server takes seconds, so each manifest combines the
/// fields of many generated manifests.
/// </summary>
public static class RunnableManifests
{
    private const int DocumentsInOne = 40;

    /// <summary>
    /// These fields are omitted because they replace the program, refer to files that exist only in a real pod, or set flags that
    /// <c>validate</c> warns about.
    /// </summary>
    private static readonly string[] SkippedFields = ["containers", "initContainers", "volumes", "volumeMounts", "additionalArgs"];

    /// <summary>Returns theory rows that each contain a release and a case number.</summary>
    public static TheoryData<string, int> ListCases(int each, params string[] releases) =>
        new MatrixTheoryData<string, int>(releases, Enumerable.Range(0, each));

    /// <summary>
    /// Merges the fields of many generated manifests into a base manifest. Skips any merge that would make the result invalid.
    /// </summary>
    /// <param name="usual">The base manifest. Its existing fields are not changed.</param>
    /// <param name="number">The case number, which distinguishes the manifests of one test run.</param>
    /// <param name="isUsable">
    /// Returns whether the operator can render configuration files for a manifest without warning about a failure.
    /// </param>
    public static async Task<AcceptedManifest> CreateAsync(
        ManifestGenerator generator,
        string usual,
        int number,
        Func<AcceptedManifest, Task<bool>> isUsable
    )
    {
        var document = generator.Accept(ManifestText.Parse(usual).AsObject())!;
        var first = TestSeed.Choose() + (number * DocumentsInOne);
        for (var seed = first; seed < first + DocumentsInOne; seed++)
        {
            var root = document.Root!.DeepClone().AsObject();
            var spec = root["spec"]!.AsObject();
            foreach (var (field, value) in generator.Create(seed).Root!["spec"]!.AsObject())
            {
                if (!spec.ContainsKey(field) && !SkippedFields.Contains(field) && !NeedsPod(value))
                {
                    spec[field] = value?.DeepClone();
                }
            }

            if (generator.Accept(root) is { } more && await isUsable(more))
            {
                document = more;
            }
        }

        var lines = document.Yaml.Split('\n').Select(line => line[..Math.Min(line.Length, 200)]);
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', lines));
        return document;
    }

    /// <summary>
    /// Returns whether a value refers to a file, a Secret or ConfigMap key, an environment variable or a cloud identity. These exist only
    /// in a real pod.
    /// </summary>
    private static bool NeedsPod(JsonNode? value) =>
        value switch
        {
            JsonObject fields => fields.Any(field =>
                field.Key is "key" or "sigv4" or "azureAd" || field.Key.EndsWith("File", StringComparison.Ordinal) || NeedsPod(field.Value)
            ),
            JsonArray items => items.Any(NeedsPod),
            _ => value?.ToString().Contains("$(", StringComparison.Ordinal) == true,
        };
}
