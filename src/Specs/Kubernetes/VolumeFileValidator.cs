using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Specs.Kubernetes.StructureValidator;

namespace GitOpsOperator.Specs.Kubernetes;

internal static partial class VolumeFileValidator
{
    /// <summary>0777 in octal.</summary>
    private const int MaxMode = 511;

    private const int MinTokenSeconds = 600;
    private const long MaxTokenSeconds = 1L << 32;

    public static IEnumerable<StructureError> Validate(string type, YamlMapping source) =>
        type switch
        {
            "ConfigMap" or "DownwardAPI" or "Secret" => ValidateNumbers(source, 0, MaxMode, "defaultMode"),
            "Projected" => ValidateNumbers(source, 0, MaxMode, "defaultMode").Concat(ValidateUniquePaths(source)),
            "Item" => ValidateFile(source),
            "Item2" => ValidateFile(source).Concat(ValidateDownwardFile(source)),
            "ServiceAccountToken" => ValidateFilePath(source)
                .Concat(ValidateNumbers(source, MinTokenSeconds, MaxTokenSeconds, "expirationSeconds")),
            "FieldRef" => ValidatePodField(source),
            "ResourceFieldRef" => ValidateResourceField(source),
            "GitRepo" => ValidateText(
                source,
                "directory",
                KubernetesText.IsDescendingPath,
                "directory",
                "use a relative path without \"..\""
            ),
            "HostPath" => ValidateText(source, "path", path => !HasParentStep(path), "host path", "use a path without \"..\""),
            _ => [],
        };

    private static IEnumerable<StructureError> ValidateFile(YamlMapping file) =>
        ValidateFilePath(file).Concat(ValidateNumbers(file, 0, MaxMode, "mode"));

    /// <summary>The kubelet reserves names that start with two dots for its atomic updates.</summary>
    private static IEnumerable<StructureError> ValidateFilePath(YamlMapping file) =>
        ValidateText(
            file,
            "path",
            path => KubernetesText.IsDescendingPath(path) && !path.StartsWith("..", StringComparison.Ordinal),
            "file path",
            "use a relative path that does not start with \"..\" and has no \"..\" segment"
        );

    private static bool HasParentStep(string path) => path.Split('/').Contains("..");

    private static IEnumerable<StructureError> ValidateUniquePaths(YamlMapping projectedVolume)
    {
        var seenPaths = new HashSet<string>(StringComparer.Ordinal);
        var files = GetItems(projectedVolume["sources"])
            .SelectMany(source => (YamlNode?[])[source["secret"], source["configMap"], source["downwardAPI"]])
            .SelectMany(source => GetItems((source as YamlMapping)?["items"]));
        foreach (var file in files)
        {
            if (file["path"].GetText() is not { Length: > 0 } path)
            {
                continue;
            }

            var isNewPath = seenPaths.Add(path);
            if (!isNewPath)
            {
                var message = $"duplicate file path {DisplayText.Quote(path)}. Use a different path for each item";
                yield return new("sources", file, message, ManifestRules.FieldValue);
            }
        }
    }

    private static IEnumerable<YamlMapping> GetItems(YamlNode? list) => ((list as YamlSequence)?.Items ?? []).OfType<YamlMapping>();

    private static IEnumerable<StructureError> ValidateDownwardFile(YamlMapping file)
    {
        const string Message = "cannot determine the file's content. Set exactly one of fieldRef and resourceFieldRef";
        var hasOneSource = (file["fieldRef"] is YamlMapping) != (file["resourceFieldRef"] is YamlMapping);
        return hasOneSource ? [] : [StructureError.ForValue(file, "fieldRef", Message)];
    }

    private static IEnumerable<StructureError> ValidatePodField(YamlMapping reference) =>
        [
            .. ValidateText(reference, "apiVersion", version => version == "v1", "API version", "use v1"),
            .. ValidateText(
                reference,
                "fieldPath",
                PodFieldRegex().IsMatch,
                "field path",
                "use metadata.name, metadata.namespace, metadata.uid, metadata.labels or metadata.annotations. "
                    + "To select one label or annotation, append ['KEY']"
            ),
        ];

    private static List<StructureError> ValidateResourceField(YamlMapping reference)
    {
        List<StructureError> errors =
        [
            .. ValidateText(
                reference,
                "resource",
                ResourceFieldRegex().IsMatch,
                "resource",
                "use limits.NAME or requests.NAME, where NAME is cpu, memory, ephemeral-storage or hugepages-SIZE"
            ),
        ];
        if (reference["containerName"].GetText() is null or "")
        {
            errors.Add(StructureError.ForMissing(reference, "containerName", "specify the container whose resource value to expose"));
        }

        var isCpu = reference["resource"].GetText() is "limits.cpu" or "requests.cpu";
        var fix = isCpu ? "use 1 or 1m" : "use 1 or a single unit such as 1k, 1M, 1Ki or 1Mi";
        errors.AddRange(ValidateText(reference, "divisor", divisor => IsAllowedDivisor(divisor, isCpu), "divisor", fix));
        return errors;
    }

    private static bool IsAllowedDivisor(string text, bool isCpu)
    {
        // Skip invalid quantities, which SpecReader reports. Also skip zero, which Kubernetes treats as absent.
        var isMalformedOrUnset = !Quantity.TryParse(text, out var divisor) || divisor.Approximate == 0;
        if (isMalformedOrUnset)
        {
            return true;
        }

        const double RelativeTolerance = 1e-12;
        IEnumerable<double> units = isCpu ? [0.001, 1] : ListByteUnits();
        return units.Any(unit => Math.Abs((divisor.Approximate / unit) - 1) < RelativeTolerance);
    }

    private static IEnumerable<double> ListByteUnits()
    {
        const int ExabytePower = 6;
        for (var power = 0; power <= ExabytePower; power++)
        {
            yield return Math.Pow(1000, power);
            yield return Math.Pow(1024, power);
        }
    }

    [GeneratedRegex(@"\Ametadata\.(name|namespace|uid|(labels|annotations)(\['.+'\])?)\z")]
    private static partial Regex PodFieldRegex();

    [GeneratedRegex(@"\A(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)\z")]
    private static partial Regex ResourceFieldRegex();
}
