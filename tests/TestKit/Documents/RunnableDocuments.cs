using System.Text.Json.Nodes;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.TestKit.Documents;

/// <summary>
/// Generated documents of servers that can be started as a process. A start takes seconds, so each has the fields of many generated ones.
/// </summary>
public static class RunnableDocuments
{
    private const int DocumentsInOne = 40;

    /// <summary>They replace the program, name files that only a real pod has, or are flags that <c>validate</c> warns of.</summary>
    private static readonly string[] LeftOut = ["containers", "initContainers", "volumes", "volumeMounts", "additionalArgs"];

    /// <summary>Rows of a theory: a release and a number.</summary>
    public static TheoryData<string, int> ListCases(int each, params string[] releases) =>
        new MatrixTheoryData<string, int>(releases, Enumerable.Range(0, each));

    /// <summary>Returns a usual document with the fields of many others, as far as they are valid together.</summary>
    /// <param name="usual">The document that fields are added to. Those that it has stay as they are.</param>
    /// <param name="number">Tells the documents of one run apart.</param>
    /// <param name="isUsable">Returns whether the operator makes files of a document, and warns of no failure.</param>
    public static async Task<AcceptedDocument> CreateAsync(
        DocumentGenerator generator,
        string usual,
        int number,
        Func<AcceptedDocument, Task<bool>> isUsable
    )
    {
        var document = generator.Accept(DocumentText.Parse(usual).AsObject())!;
        var first = TestSeed.Choose() + (number * DocumentsInOne);
        for (var seed = first; seed < first + DocumentsInOne; seed++)
        {
            var root = document.Root!.DeepClone().AsObject();
            var spec = root["spec"]!.AsObject();
            foreach (var (field, value) in generator.Create(seed).Root!["spec"]!.AsObject())
            {
                if (!spec.ContainsKey(field) && !LeftOut.Contains(field) && !NeedsPod(value))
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

    /// <summary>Returns whether a value names a file, a key of a Secret or ConfigMap, or a variable. Only a real pod has them.</summary>
    private static bool NeedsPod(JsonNode? value) =>
        value switch
        {
            JsonObject fields => fields.Any(field =>
                field.Key is "key" || field.Key.EndsWith("File", StringComparison.Ordinal) || NeedsPod(field.Value)
            ),
            JsonArray items => items.Any(NeedsPod),
            _ => value?.ToString().Contains("$(", StringComparison.Ordinal) == true,
        };
}
