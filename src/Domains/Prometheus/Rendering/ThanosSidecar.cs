using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Rendering.Containers;
using k8s.Models;
using static GitOpsOperator.Monitoring.Spec.Pods.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>
/// Renders the Thanos sidecar (https://thanos.io/tip/components/sidecar.md/) from <c>spec.thanos</c>, in the same way as
/// prometheus-operator. The sidecar serves queries for Prometheus data and uploads completed blocks if object storage is configured.
/// </summary>
internal static class ThanosSidecar
{
    public const string ContainerName = "thanos-sidecar";
    public const string GrpcPortName = "grpc";
    public const int GrpcPort = 10901;

    private const string HttpPortName = "http";
    private const int HttpPort = 10902;
    private const string Loopback = "127.0.0.1";
    private const string ObjectStoreVariable = "OBJSTORE_CONFIG";
    private const string TracingVariable = "TRACING_CONFIG";

    /// <returns>The sidecar container, or null if <c>spec.thanos</c> is not set.</returns>
    public static V1Container? Render(PrometheusDesired desired, V1VolumeMount dataMount)
    {
        var thanos = desired.Spec["thanos"];
        if (!thanos.Exists)
        {
            return null;
        }

        List<V1VolumeMount> mounts = [.. ReadAs<List<V1VolumeMount>>(thanos["volumeMounts"]) ?? []];
        if (ThanosBlocks.AreUploaded(desired.Spec))
        {
            mounts.Add(dataMount);
        }

        return new()
        {
            Name = ContainerName,
            Image = thanos["image"].NonEmptyText
                ?? $"{MonitoringManifest.DefaultThanosRepository}:v{ThanosBlocks.GetVersion(desired.Spec)}",
            ImagePullPolicy = desired.Spec["imagePullPolicy"].NonEmptyText,
            Args = ["sidecar", .. RenderArguments(desired, thanos)],
            Env = ToNullIfEmpty([
                .. RenderSecretVariable(ObjectStoreVariable, thanos, "objectStorageConfig"),
                .. RenderSecretVariable(TracingVariable, thanos, "tracingConfig"),
            ]),
            Ports = [ServerContainer.RenderPort(HttpPortName, HttpPort, "TCP"), ServerContainer.RenderPort(GrpcPortName, GrpcPort, "TCP")],
            Resources = ReadAs<V1ResourceRequirements>(thanos["resources"]),
            SecurityContext = new V1SecurityContext
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new V1Capabilities { Drop = ["ALL"] },
            },
            ReadinessProbe = CanProbe(thanos) ? HttpReadinessProbe : null,
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = ToNullIfEmpty(mounts),
        };
    }

    public static bool CanProbe(SpecNode thanos) => !ListensOnLoopback(thanos, "httpListenLocal") && !HasExtraFlag(thanos, "http.config");

    /// <summary>The readiness probe. The sidecar is ready if Prometheus responds and has external labels.</summary>
    private static V1Probe HttpReadinessProbe =>
        new()
        {
            HttpGet = new V1HTTPGetAction
            {
                Path = "/-/ready",
                Port = HttpPort,
                Scheme = "HTTP",
            },
            PeriodSeconds = 5,
            TimeoutSeconds = 3,
            FailureThreshold = 3,
            SuccessThreshold = 1,
        };

    private static List<string> RenderArguments(PrometheusDesired desired, SpecNode thanos)
    {
        var spec = desired.Spec;
        var version = ThanosBlocks.GetVersion(spec);
        var isEncrypted = WebConfiguration.IsEncrypted(spec);
        var scheme = isEncrypted ? "https" : "http";
        var grpcHost = ListensOnLoopback(thanos, "grpcListenLocal") ? Loopback : "";
        var httpHost = ListensOnLoopback(thanos, "httpListenLocal") ? Loopback : "";
        List<string> arguments =
        [
            $"--prometheus.url={scheme}://localhost:{PrometheusNames.WebPort}/{desired.RoutePrefix}",
            $"--grpc-address={grpcHost}:{GrpcPort}",
            $"--http-address={httpHost}:{HttpPort}",
        ];
        AddGrpcTlsFlags(arguments, thanos["grpcServerTlsConfig"], version);
        arguments.AddRange(RenderObjectStoreFlags(spec));
        AddTracingFlag(arguments, thanos);

        AddFlagIfSet(arguments, "log.level", thanos["logLevel"].NonEmptyText ?? spec["logLevel"].NonEmptyText);
        AddFlagIfSet(arguments, "log.format", thanos["logFormat"].NonEmptyText ?? spec["logFormat"].NonEmptyText);
        AddFlagIfSet(arguments, "min-time", thanos["minTime"].NonEmptyText);
        AddFlagIfSet(arguments, "prometheus.ready_timeout", thanos["readyTimeout"].NonEmptyText);
        if (version.IsAtLeastRelease(0, 29))
        {
            AddFlagIfSet(arguments, "prometheus.get_config_timeout", thanos["getConfigTimeout"].NonEmptyText);
            AddFlagIfSet(arguments, "prometheus.get_config_interval", thanos["getConfigInterval"].NonEmptyText);
        }

        if (isEncrypted)
        {
            // Skip certificate verification. The sidecar connects to localhost, and the certificate of Prometheus may not be valid
            // for that name.
            arguments.Add("--prometheus.http-client={tls_config: {insecure_skip_verify: true}}");
        }

        arguments.AddRange(thanos["additionalArgs"].Items.Select(FormatAdditionalArgument));
        return arguments;
    }

    private static void AddTracingFlag(List<string> arguments, SpecNode thanos)
    {
        if (thanos["tracingConfigFile"].NonEmptyText is { } tracingFile)
        {
            arguments.Add($"--tracing.config-file={tracingFile}");
        }
        else if (thanos["tracingConfig"].Exists)
        {
            arguments.Add($"--tracing.config=$({TracingVariable})");
        }
    }

    private static string FormatAdditionalArgument(SpecNode argument)
    {
        var flag = $"--{argument["name"].Text}";
        return argument["value"].NonEmptyText is { } value ? $"{flag}={value}" : flag;
    }

    private static void AddFlagIfSet(List<string> arguments, string flagName, string? value)
    {
        if (value is not null)
        {
            arguments.Add($"--{flagName}={value}");
        }
    }

    /// <summary>
    /// Adds the gRPC TLS flags. As in prometheus-operator, only file paths are supported. Validation rejects references to Secrets.
    /// </summary>
    private static void AddGrpcTlsFlags(List<string> arguments, SpecNode tls, PrometheusVersion version)
    {
        AddFlagIfSet(arguments, "grpc-server-tls-cert", tls["certFile"].NonEmptyText);
        AddFlagIfSet(arguments, "grpc-server-tls-key", tls["keyFile"].NonEmptyText);
        AddFlagIfSet(arguments, "grpc-server-tls-client-ca", tls["caFile"].NonEmptyText);

        var minTlsVersion = ToDottedTlsVersion(tls["minVersion"].NonEmptyText);
        if (version.IsAtLeastRelease(0, 37))
        {
            AddFlagIfSet(arguments, "grpc-server-tls-min-version", minTlsVersion);
        }

        if (version.IsAtLeastRelease(0, 42))
        {
            // Thanos accepts one value per flag.
            arguments.AddRange(tls["cipherSuites"].Texts.Select(cipher => $"--grpc-server-tls-ciphers={cipher}"));
            arguments.AddRange(tls["curves"].Texts.Select(curve => $"--grpc-server-tls-curves={curve}"));
        }
    }

    /// <summary>Converts TLS12 to 1.2, which is the format that Thanos expects.</summary>
    private static string? ToDottedTlsVersion(string? tlsVersion)
    {
        var digits = tlsVersion?["TLS".Length..];
        return digits is null ? null : $"{digits[0]}.{digits[1]}";
    }

    private static IEnumerable<string> RenderObjectStoreFlags(SpecNode spec)
    {
        if (!ThanosBlocks.AreUploaded(spec))
        {
            yield break;
        }

        yield return spec["thanos"]["objectStorageConfigFile"].NonEmptyText is { } file
            ? $"--objstore.config-file={file}"
            : $"--objstore.config=$({ObjectStoreVariable})";
        yield return $"--tsdb.path={PrometheusNames.DataFolder}";
        if (ThanosBlocks.GetCompaction(spec) == Compaction.AfterUpload)
        {
            yield return $"--shipper.meta-file-name={ThanosBlocks.UploadsFile}";
            yield return "--shipper.ignore-unequal-block-size";
        }
    }

    private static bool ListensOnLoopback(SpecNode thanos, string field) =>
        thanos["listenLocal"].Boolean == true || thanos[field].Boolean == true;

    private static bool HasExtraFlag(SpecNode thanos, string flag) =>
        thanos["additionalArgs"].Items.Any(argument => argument["name"].Text == flag);

    private static IEnumerable<V1EnvVar> RenderSecretVariable(string variableName, SpecNode thanos, string field)
    {
        var secretSelector = thanos[field];
        var isReplacedByFile = thanos[$"{field}File"].NonEmptyText is not null;
        if (secretSelector.Exists && !isReplacedByFile)
        {
            var source = new V1EnvVarSource { SecretKeyRef = ReadAs<V1SecretKeySelector>(secretSelector) };
            yield return new V1EnvVar { Name = variableName, ValueFrom = source };
        }
    }

    private static List<T>? ToNullIfEmpty<T>(List<T> list) => list.Count == 0 ? null : list;
}
