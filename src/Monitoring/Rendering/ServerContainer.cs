using GitOpsOperator.Monitoring.Rendering.Containers;
using GitOpsOperator.Monitoring.Spec.Pods;
using static GitOpsOperator.Monitoring.Spec.Pods.KubernetesFields;

namespace GitOpsOperator.Monitoring.Rendering;

/// <summary>Renders the parts of the main container that are the same for every kind of server.</summary>
public sealed class ServerContainer(ServersDesired desired, ServingContainer server)
{
    private SpecNode Spec => desired.Spec;

    private string DataVolumeName => StorageFields.GetClaimName(Spec["storage"], desired.Names.ClaimTemplate);

    /// <summary>The web port. Empty if the server listens only on localhost.</summary>
    public IEnumerable<V1ContainerPort> WebPorts =>
        desired.ListensLocally ? [] : [RenderPort(Spec["portName"].NonEmptyText ?? WebPortNames.Default, server.Port, "TCP")];

    /// <summary>The pod's data volume. Empty if the data is stored in a PVC, because the StatefulSet then adds the volume.</summary>
    public IEnumerable<V1Volume> DataVolumes =>
        StorageFields.HasClaim(Spec["storage"]) ? [] : [StorageFields.RenderEphemeralVolume(Spec["storage"], DataVolumeName)];

    public static V1ContainerPort RenderPort(string name, int port, string protocol) =>
        new()
        {
            Name = name,
            ContainerPort = port,
            Protocol = protocol,
        };

    public static V1EnvVar RenderPodVariable(string name, string fieldPath) =>
        new()
        {
            Name = name,
            ValueFrom = new V1EnvVarSource { FieldRef = new V1ObjectFieldSelector { FieldPath = fieldPath } },
        };

    /// <summary>Renders the container without arguments, variables, ports, probes and mounts.</summary>
    public V1Container Create(string defaultImage) =>
        new()
        {
            Name = server.Name,
            Image = Spec["image"].NonEmptyText ?? defaultImage,
            ImagePullPolicy = Spec["imagePullPolicy"].NonEmptyText,
            Resources = new V1ResourceRequirements
            {
                Requests = ReadQuantities(Spec["resources"]["requests"]),
                Limits = ReadQuantities(Spec["resources"]["limits"]),
            },
            SecurityContext = new V1SecurityContext
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new V1Capabilities { Drop = ["ALL"] },
            },
            TerminationMessagePolicy = "FallbackToLogsOnError",
        };

    public V1Probe RenderProbe(string path, int failureThreshold, int? initialDelaySeconds = null)
    {
        var probe = new V1Probe
        {
            InitialDelaySeconds = initialDelaySeconds,
            PeriodSeconds = 5,
            TimeoutSeconds = 3,
            FailureThreshold = failureThreshold,
            SuccessThreshold = 1,
        };
        if (desired.ListensLocally)
        {
            probe.Exec = new LocalServer(server.Port).CreateProbe(GetUrlPath(path));
        }
        else
        {
            probe.HttpGet = new V1HTTPGetAction
            {
                Path = GetUrlPath(path),
                Port = server.Port,
                Scheme = WebConfiguration.IsEncrypted(Spec) ? "HTTPS" : "HTTP",
            };
        }

        return probe;
    }

    public string GetUrlPath(string path) => desired.RoutePrefix.Length == 0 ? $"/{path}" : $"/{desired.RoutePrefix}/{path}";

    /// <summary>Renders the mount of the data volume. As in prometheus-operator, a PVC stores the data in a subdirectory.</summary>
    public V1VolumeMount RenderDataMount(string folder)
    {
        var isSubPathDisabled = Spec["storage"]["disableMountSubPath"].Boolean == true;
        var usesSubPath = StorageFields.HasClaim(Spec["storage"]) && !isSubPathDisabled;
        return new()
        {
            Name = DataVolumeName,
            MountPath = folder,
            SubPath = usesSubPath ? $"{server.Name}-db" : null,
        };
    }
}
