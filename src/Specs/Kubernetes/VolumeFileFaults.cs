using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Specs.Kubernetes.StructureFaults;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the paths, modes and contents of the files in a volume.</summary>
internal static partial class VolumeFileFaults
{
    /// <summary>0777 in octal.</summary>
    private const int HighestMode = 511;

    private const int ShortestTokenSeconds = 600;
    private const long LongestTokenSeconds = 1L << 32;

    public static IEnumerable<StructureFault> Find(string type, YamlMapping source) =>
        type switch
        {
            "ConfigMap" or "DownwardAPI" or "Secret" => OfNumbers(source, 0, HighestMode, "defaultMode"),
            "Projected" => OfNumbers(source, 0, HighestMode, "defaultMode").Concat(OfDuplicatePaths(source)),
            "Item" => OfFile(source),
            "Item2" => OfFile(source).Concat(OfDownwardFile(source)),
            "ServiceAccountToken" => OfFilePath(source)
                .Concat(OfNumbers(source, ShortestTokenSeconds, LongestTokenSeconds, "expirationSeconds")),
            "FieldRef" => OfPodField(source),
            "ResourceFieldRef" => OfResourceField(source),
            "GitRepo" => OfText(source, "directory", IsInsideVolume, "directory", "use a relative path without \"..\""),
            "HostPath" => OfText(source, "path", path => !HasParentStep(path), "host path", "use a path without \"..\""),
            _ => [],
        };

    private static IEnumerable<StructureFault> OfFile(YamlMapping file) => OfFilePath(file).Concat(OfNumbers(file, 0, HighestMode, "mode"));

    /// <summary>
    /// Validates the path of a file in a volume. The kubelet reserves names that start with two dots for its atomic updates.
    /// </summary>
    private static IEnumerable<StructureFault> OfFilePath(YamlMapping file) =>
        OfText(
            file,
            "path",
            path => IsInsideVolume(path) && !path.StartsWith("..", StringComparison.Ordinal),
            "file path",
            "use a relative path that does not start with \"..\" and has no \"..\" segment"
        );

    private static bool IsInsideVolume(string path) => !path.StartsWith('/') && !HasParentStep(path);

    private static bool HasParentStep(string path) => path.Split('/').Contains("..");

    private static IEnumerable<StructureFault> OfDuplicatePaths(YamlMapping projected)
    {
        var paths = new HashSet<string>(StringComparer.Ordinal);
        var files = GetItems(projected["sources"])
            .SelectMany(source => (YamlNode?[])[source["secret"], source["configMap"], source["downwardAPI"]])
            .SelectMany(source => GetItems((source as YamlMapping)?["items"]));
        foreach (var file in files)
        {
            if (file["path"].TextOf() is { Length: > 0 } path && !paths.Add(path))
            {
                yield return new(
                    "sources",
                    file,
                    $"duplicate file path {Shown.Quoted(path)}. Use a different path for each item",
                    DocumentRules.FieldValue
                );
            }
        }
    }

    private static IEnumerable<YamlMapping> GetItems(YamlNode? list) => ((list as YamlSequence)?.Items ?? []).OfType<YamlMapping>();

    private static IEnumerable<StructureFault> OfDownwardFile(YamlMapping file) =>
        (file["fieldRef"] is YamlMapping) == (file["resourceFieldRef"] is YamlMapping)
            ?
            [
                StructureFault.Value(
                    file,
                    "fieldRef",
                    "cannot determine the file's content. Set exactly one of fieldRef and resourceFieldRef"
                ),
            ]
            : [];

    private static IEnumerable<StructureFault> OfPodField(YamlMapping reference) =>
        [
            .. OfText(reference, "apiVersion", version => version == "v1", "API version", "use v1"),
            .. OfText(
                reference,
                "fieldPath",
                PodField().IsMatch,
                "field path",
                "use metadata.name, metadata.namespace, metadata.uid, metadata.labels or metadata.annotations. "
                + "To select one label or annotation, append ['KEY']"
            ),
        ];

    private static List<StructureFault> OfResourceField(YamlMapping reference)
    {
        List<StructureFault> faults =
        [
            .. OfText(
                reference,
                "resource",
                ResourceField().IsMatch,
                "resource",
                "use limits.NAME or requests.NAME, where NAME is cpu, memory, ephemeral-storage or hugepages-SIZE"
            ),
        ];
        if (reference["containerName"].TextOf() is null or "")
        {
            faults.Add(StructureFault.Missing(reference, "containerName", "specify the container whose resource value to expose"));
        }

        var isCpu = reference["resource"].TextOf() is "limits.cpu" or "requests.cpu";
        var fix = isCpu ? "use 1 or 1m" : "use 1 or a single unit such as 1k, 1M, 1Ki or 1Mi";
        faults.AddRange(OfText(reference, "divisor", divisor => IsDivisor(divisor, isCpu), "divisor", fix));
        return faults;
    }

    private static bool IsDivisor(string text, bool isCpu)
    {
        // Skip invalid quantities, which SpecReader reports. Also skip zero, which Kubernetes treats as absent.
        if (!Quantity.TryParse(text, out var divisor) || divisor.Approximate == 0)
        {
            return true;
        }

        IEnumerable<double> units = isCpu
            ? [0.001, 1]
            : Enumerable.Range(0, 7).SelectMany(power => (double[])[Math.Pow(1000, power), Math.Pow(1024, power)]);
        return units.Any(unit => Math.Abs((divisor.Approximate / unit) - 1) < 1e-12);
    }

    [GeneratedRegex(@"\Ametadata\.(name|namespace|uid|(labels|annotations)(\['.+'\])?)\z")]
    private static partial Regex PodField();

    [GeneratedRegex(@"\A(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)\z")]
    private static partial Regex ResourceField();
}
