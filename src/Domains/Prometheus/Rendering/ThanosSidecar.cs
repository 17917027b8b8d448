using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Pods;
using GitOpsOperator.Specs.Kubernetes;
using k8s.Models;
using static GitOpsOperator.Monitoring.PodSpecs.KubernetesFields;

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

        var mounts = (ReadAs<List<V1VolumeMount>>(thanos["volumeMounts"]) ?? [])
            .Concat(ThanosBlocks.AreUploaded(desired.Spec) ? [dataMount] : [])
            .ToList();
        var canProbe = !IsLocal(thanos, "httpListenLocal") && !HasExtraFlag(thanos, "http.config");
        return new()
        {
            Name = ContainerName,
            Image =
                thanos["image"].NonEmptyText ?? $"{MonitoringManifest.DefaultThanosRepository}:v{ThanosBlocks.GetVersion(desired.Spec)}",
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
            ReadinessProbe = canProbe ? Probe : null,
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = ToNullIfEmpty(mounts),
        };
    }

    /// <summary>The readiness probe. The sidecar is ready if Prometheus responds and has external labels.</summary>
    private static V1Probe Probe =>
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

    private static IEnumerable<string> RenderArguments(PrometheusDesired desired, SpecNode thanos)
    {
        var spec = desired.Spec;
        var version = ThanosBlocks.GetVersion(spec);
        var isEncrypted = WebConfiguration.IsEncrypted(spec);
        yield return $"--prometheus.url={(isEncrypted ? "https" : "http")}://localhost:{PrometheusNames.WebPort}/{desired.RoutePrefix}";
        yield return $"--grpc-address={(IsLocal(thanos, "grpcListenLocal") ? Loopback : "")}:{GrpcPort}";
        yield return $"--http-address={(IsLocal(thanos, "httpListenLocal") ? Loopback : "")}:{HttpPort}";
        foreach (var argument in RenderGrpcTlsFlags(thanos["grpcServerTlsConfig"], version).Concat(RenderObjectStoreFlags(spec)))
        {
            yield return argument;
        }

        if (thanos["tracingConfigFile"].NonEmptyText is { } tracing)
        {
            yield return $"--tracing.config-file={tracing}";
        }
        else if (thanos["tracingConfig"].Exists)
        {
            yield return $"--tracing.config=$({TracingVariable})";
        }

        (string Flag, string? Value)[] optionalFlags =
        [
            ("log.level", thanos["logLevel"].NonEmptyText ?? spec["logLevel"].NonEmptyText),
            ("log.format", thanos["logFormat"].NonEmptyText ?? spec["logFormat"].NonEmptyText),
            ("min-time", thanos["minTime"].NonEmptyText),
            ("prometheus.ready_timeout", thanos["readyTimeout"].NonEmptyText),
            ("prometheus.get_config_timeout", GetIfSupported(29, thanos["getConfigTimeout"])),
            ("prometheus.get_config_interval", GetIfSupported(29, thanos["getConfigInterval"])),
            // Skip certificate verification. The sidecar connects to localhost, and the certificate of Prometheus may not be valid
            // for that name.
            ("prometheus.http-client", isEncrypted ? "{tls_config: {insecure_skip_verify: true}}" : null),
        ];
        foreach (var (flag, value) in optionalFlags.Where(entry => entry.Value is not null))
        {
            yield return $"--{flag}={value}";
        }

        foreach (var argument in thanos["additionalArgs"].Items)
        {
            yield return argument["value"].NonEmptyText is { } value ? $"--{argument["name"].Text}={value}" : $"--{argument["name"].Text}";
        }

        string? GetIfSupported(int minor, SpecNode value) =>
            (version.Major, version.Minor).CompareTo((0, minor)) >= 0 ? value.NonEmptyText : null;
    }

    /// <summary>
    /// Returns the gRPC TLS flags. As in prometheus-operator, only file paths are supported. Validation rejects references to Secrets.
    /// </summary>
    private static IEnumerable<string> RenderGrpcTlsFlags(SpecNode tls, PrometheusVersion version)
    {
        (string Flag, int Since, string? Value)[] flags =
        [
            ("cert", 0, tls["certFile"].NonEmptyText),
            ("key", 0, tls["keyFile"].NonEmptyText),
            ("client-ca", 0, tls["caFile"].NonEmptyText),
            // Convert TLS12 to 1.2, which is the format that Thanos expects.
            ("min-version", 37, tls["minVersion"].NonEmptyText is { } minVersion ? $"{minVersion[3]}.{minVersion[4]}" : null),
            // Thanos accepts one value per flag.
            .. tls["cipherSuites"].Texts.Select(cipher => ("ciphers", 42, cipher)),
            .. tls["curves"].Texts.Select(curve => ("curves", 42, curve)),
        ];
        return flags
            .Where(flag => flag.Value is not null && (version.Major, version.Minor).CompareTo((0, flag.Since)) >= 0)
            .Select(flag => $"--grpc-server-tls-{flag.Flag}={flag.Value}");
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

    private static bool IsLocal(SpecNode thanos, string field) => thanos["listenLocal"].Boolean == true || thanos[field].Boolean == true;

    private static bool HasExtraFlag(SpecNode thanos, string flag) =>
        thanos["additionalArgs"].Items.Any(argument => argument["name"].Text == flag);

    private static IEnumerable<V1EnvVar> RenderSecretVariable(string name, SpecNode thanos, string field) =>
        thanos[field] is { Exists: true } selector && thanos[$"{field}File"].NonEmptyText is null
            ?
            [
                new V1EnvVar
                {
                    Name = name,
                    ValueFrom = new V1EnvVarSource { SecretKeyRef = ReadAs<V1SecretKeySelector>(selector) },
                },
            ]
            : [];

    private static List<T>? ToNullIfEmpty<T>(List<T> list) => list.Count == 0 ? null : list;
}
