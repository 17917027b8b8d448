using System.Text;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Resolves and validates the paths of the query log and the scrape failure log. Prometheus rejects a configuration if it cannot open a log
/// file, and the container's root file system is read-only.
/// </summary>
internal static class LogFiles
{
    /// <summary>The folder that stores a log file if the manifest specifies a file name without a folder.</summary>
    public const string DefaultLogFolder = "/var/log/prometheus";

    public const string Volume = "query-log-file";

    private const int MaxFileNameBytes = 255;
    private const string DataFolder = "/prometheus";
    private const string QueryLogField = "queryLogFile";

    /// <summary>
    /// The log file fields, each with the first Prometheus version that supports the field. Older versions get a configuration without the
    /// field.
    /// </summary>
    private static readonly (string Name, PrometheusVersion Since)[] LogFileFields =
    [
        (QueryLogField, PrometheusVersion.Parse("2.16.0")),
        ("scrapeFailureLogFile", PrometheusVersion.Parse("2.55.0")),
    ];

    /// <summary>The writable paths that the container runtime provides.</summary>
    private static readonly string[] RuntimeFolders = ["/dev", "/proc"];

    public static string GetPath(string file) => HasFolder(file) ? file : $"{DefaultLogFolder}/{file}";

    public static bool HasFolder(string file) => file.Contains('/', StringComparison.Ordinal);

    /// <summary>
    /// Returns true if the pod may need <see cref="Volume"/>. The pod still omits the volume if the Prometheus version does not support the
    /// log file.
    /// </summary>
    public static bool MayNeedVolume(SpecNode spec) =>
        !IsMounted(spec, DefaultLogFolder) && LogFileFields.Any(file => spec[file.Name].NonEmptyText is { } path && !HasFolder(path));

    public static bool IsMounted(SpecNode spec, string path)
    {
        var mounts = spec["volumeMounts"].Items.Concat(FindServerContainer(spec)["volumeMounts"].Items);
        return mounts.Any(mount => mount["mountPath"].NonEmptyText is { } mountPath && IsInFolder(path, mountPath));
    }

    public static void Check(Fields spec, SpecNode parsedSpec)
    {
        var pathSegments = parsedSpec[QueryLogField].NonEmptyText?.Split('/') ?? [];
        if (pathSegments.Any(segment => Encoding.UTF8.GetByteCount(segment) > MaxFileNameBytes))
        {
            var message =
                $"the file name is longer than {MaxFileNameBytes} bytes, so Prometheus cannot create the file. Use a shorter name";
            spec.AddError(QueryLogField, message, PrometheusValidationRules.RefusedByPrometheus);
            return;
        }

        var isRootWritable = FindServerContainer(parsedSpec)["securityContext"]["readOnlyRootFilesystem"].Boolean == false;
        if (!isRootWritable)
        {
            CheckFilesAreWritable(spec, parsedSpec);
        }
    }

    private static void CheckFilesAreWritable(Fields spec, SpecNode parsedSpec)
    {
        var hasVersion = PrometheusVersion.TryParse(parsedSpec["version"].Text, out var version);
        foreach (var (field, firstSupportedVersion) in LogFileFields)
        {
            var isFieldSupported = !hasVersion || version >= firstSupportedVersion;
            var filePath = parsedSpec[field].NonEmptyText;
            if (isFieldSupported && filePath is not null && !IsWritable(parsedSpec, filePath))
            {
                ReportUnwritableFile(spec, parsedSpec, field, filePath);
            }
        }
    }

    private static bool IsWritable(SpecNode spec, string filePath)
    {
        if (!HasFolder(filePath))
        {
            return true;
        }

        List<string> writableFolders = [.. RuntimeFolders, DataFolder];
        if (MayNeedVolume(spec))
        {
            writableFolders.Add(DefaultLogFolder);
        }

        return writableFolders.Exists(folder => IsInFolder(filePath, folder)) || IsMounted(spec, filePath);
    }

    private static void ReportUnwritableFile(Fields spec, SpecNode parsedSpec, string field, string filePath)
    {
        var problem =
            $"Prometheus cannot write to {DisplayText.Quote(filePath)} and would reject the configuration. Specify a file name without a "
            + "directory, such as query.log, or mount a volume at that path with spec.volumes and spec.volumeMounts";

        // Report an error only if Prometheus will definitely fail to open the file, and a warning otherwise. Failure is not certain
        // with a custom image, which may declare a writable volume. It is also not certain for the scrape failure log, which Prometheus
        // opens only if jobs exist.
        var isFailureCertain = field == QueryLogField && parsedSpec["image"].NonEmptyText is null;
        if (isFailureCertain)
        {
            spec.AddError(field, problem, PrometheusValidationRules.RefusedByPrometheus);
        }
        else
        {
            spec.Warn(field, problem, PrometheusValidationRules.RefusedByPrometheus);
        }
    }

    private static SpecNode FindServerContainer(SpecNode spec) =>
        spec["containers"].Items.FirstOrDefault(container => container["name"].Text == "prometheus");

    private static bool IsInFolder(string path, string folder) =>
        $"{path}/".StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);
}
