using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests the manifest fields that customize the pod.</summary>
public sealed class PodFieldsTests
{
    [Fact]
    public void Container_with_another_name_is_added_as_a_sidecar()
    {
        var containers = Pod("containers: [{name: proxy, image: \"example.org/proxy:1\", args: [--upstream=127.0.0.1:9090]}]").Containers;

        Assert.Equal(["prometheus", "proxy"], containers.Select(container => container.Name));
        Assert.Equal("example.org/proxy:1", containers[1].Image);
        Assert.Equal(["--upstream=127.0.0.1:9090"], containers[1].Args);
    }

    /// <summary>
    /// Many manifests override the config reloader's memory. This operator has no reloader, and Kubernetes would reject a container without
    /// an image.
    /// </summary>
    [Fact]
    public void Overrides_for_the_config_reloader_containers_are_dropped()
    {
        var pod = Pod(
            "containers: [{name: config-reloader, resources: {limits: {memory: 50Mi}}}]\ninitContainers: [{name: init-config-reloader}]"
        );

        Assert.Equal("prometheus", Assert.Single(pod.Containers).Name);
        Assert.Empty(pod.InitContainers);
    }

    [Fact]
    public void Container_named_prometheus_is_merged_into_the_rendered_container()
    {
        var plain = Assert.Single(Pod("").Containers);

        var merged = Assert.Single(
            Pod(
                "volumes: [{name: more, emptyDir: {}}]\n"
                    + "containers: [{name: prometheus, env: [{name: GOGC, value: \"50\"}, {name: POD_NAME, value: fixed}], "
                    + "volumeMounts: [{name: more, mountPath: /more}], "
                    + "ports: [{containerPort: 9090, hostPort: 9090}], startupProbe: {failureThreshold: 7}, securityContext: "
                    + "{readOnlyRootFilesystem: false}}]"
            ).Containers
        );

        // Fields that the override does not set keep their rendered values.
        Assert.Equal(plain.Args, merged.Args);
        Assert.Equal(plain.StartupProbe.HttpGet.Path, merged.StartupProbe.HttpGet.Path);
        Assert.Equal(["ALL"], merged.SecurityContext.Capabilities.Drop);

        // Lists are merged by the merge keys that Kubernetes defines.
        Assert.Equal(7, merged.StartupProbe.FailureThreshold);
        Assert.False(merged.SecurityContext.ReadOnlyRootFilesystem);
        Assert.Equal(["POD_NAME", "GOGC"], merged.Env.Select(variable => variable.Name));
        Assert.Equal("fixed", merged.Env[0].Value);
        var port = Assert.Single(merged.Ports);
        Assert.Equal(("web", 9090), (port.Name, port.HostPort));
        Assert.Equal(plain.VolumeMounts.Count + 1, merged.VolumeMounts.Count);
    }

    [Fact]
    public void Web_alert_and_storage_fields_are_rendered_as_flags()
    {
        var arguments = Pod(
            """
            web: {pageTitle: Orders, maxConnections: 64}
            rules: {alert: {forOutageTolerance: 2h, forGracePeriod: 5m, resendDelay: 1m}}
            disableCompaction: true
            enableRemoteWriteReceiver: true
            remoteWriteReceiverMessageVersions: [V1.0, V2.0]
            """
        )
            .Containers[0]
            .Args;

        Assert.Subset(
            arguments.ToHashSet(),
            new HashSet<string>
            {
                "--web.page-title=Orders",
                "--web.max-connections=64",
                "--rules.alert.for-outage-tolerance=2h",
                "--rules.alert.for-grace-period=5m",
                "--rules.alert.resend-delay=1m",
                "--storage.tsdb.min-block-duration=2h",
                "--storage.tsdb.max-block-duration=2h",
                "--web.remote-write-receiver.accepted-protobuf-messages=prometheus.WriteRequest",
                "--web.remote-write-receiver.accepted-protobuf-messages=io.prometheus.write.v2.Request",
            }
        );
    }

    [Fact]
    public void Pod_settings_are_passed_through_to_the_pod_spec()
    {
        var pod = Pod(
            """
            schedulerName: other
            enableServiceLinks: false
            hostUsers: false
            dnsConfig: {nameservers: [192.0.2.1], searches: [example.org], options: [{name: ndots, value: "1"}]}
            """
        );

        Assert.Equal(("other", false, false), (pod.SchedulerName, pod.EnableServiceLinks, pod.HostUsers));
        Assert.Equal(["192.0.2.1"], pod.DnsConfig.Nameservers);
        Assert.Equal("ndots", Assert.Single(pod.DnsConfig.Options).Name);
    }

    [Theory]
    [InlineData("remoteWrite: [{url: 'http://a', messageVersion: V2.0}]\nversion: v2.55.1", "--enable-feature=metadata-wal-records,", true)]
    [InlineData("remoteWrite: [{url: 'http://a', messageVersion: V2.0}]\nversion: v3.5.3", "--enable-feature=metadata-wal-records", false)]
    [InlineData("tsdb: {chunkEncoding: {floats: Xor2}}\nversion: v3.13.0", "--enable-feature=xor2-encoding", true)]
    [InlineData("query: {maxSamples: 0}", "--query.max-samples", false)]
    [InlineData("query: {maxSamples: 5}", "--query.max-samples=5", true)]
    public void Flag_is_set_only_if_a_field_requires_it(string spec, string start, bool isSet) =>
        Assert.Equal(isSet, Pod(spec).Containers[0].Args.Any(argument => argument.StartsWith(start, StringComparison.Ordinal)));

    [Theory]
    [InlineData("hostNetwork: true", "ClusterFirstWithHostNet")]
    [InlineData("hostNetwork: true\ndnsPolicy: Default", "Default")]
    [InlineData("hostNetwork: false", null)]
    public void Host_network_pod_gets_a_DNS_policy_that_resolves_cluster_names(string spec, string? policy) =>
        Assert.Equal(policy, Pod(spec).DnsPolicy);

    [Fact]
    public void Secrets_and_ConfigMaps_of_any_name_get_valid_volume_names()
    {
        var maxLengthName = string.Join('.', Enumerable.Repeat(new string('a', 50), 4));
        var pod = Pod($"secrets: [client, ca.example.com, ca-example-com, {maxLengthName}, client]\nconfigMaps: [ca.example.com]");

        var volumes = pod.Volumes.Where(volume => volume.Name.StartsWith("secret-", StringComparison.Ordinal)).ToList();
        Assert.Equal(["client", "ca.example.com", "ca-example-com", maxLengthName], volumes.Select(volume => volume.Secret.SecretName));
        Assert.Equal(("secret-client", "secret-ca-example-com"), (volumes[0].Name, volumes[2].Name));
        Assert.Equal(pod.Volumes.Count, pod.Volumes.Select(volume => volume.Name).Distinct().Count());
        Assert.All(pod.Volumes, volume => Assert.Matches(@"\A[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z", volume.Name));
        var mounts = pod.Containers[0].VolumeMounts.ToDictionary(mount => mount.MountPath, mount => mount.Name);
        Assert.Equal(volumes[1].Name, mounts["/etc/prometheus/secrets/ca.example.com"]);
        Assert.Equal(volumes[3].Name, mounts[$"/etc/prometheus/secrets/{maxLengthName}"]);
        Assert.Contains("/etc/prometheus/configmaps/ca.example.com", mounts.Keys);
    }

    [Theory]
    [InlineData("queryLogFile: query.log", true)]
    [InlineData("scrapeFailureLogFile: failures.log", true)]
    [InlineData("scrapeFailureLogFile: failures.log\nversion: v2.53.3", false)]
    [InlineData("queryLogFile: /prometheus/query.log", false)]
    [InlineData("queryLogFile: query.log\nvolumes: [{name: a, emptyDir: {}}]\nvolumeMounts: [{name: a, mountPath: /var/log}]", false)]
    public void Log_file_without_a_directory_gets_an_emptyDir_volume(string spec, bool hasVolume)
    {
        var pod = Pod(spec);

        Assert.Equal(hasVolume, pod.Volumes.Any(volume => volume is { Name: "query-log-file", EmptyDir: not null }));
        Assert.Equal(
            hasVolume,
            pod.Containers[0]
                .VolumeMounts.Any(mount => mount is { Name: "query-log-file", MountPath: "/var/log/prometheus", ReadOnlyProperty: null })
        );
    }

    [Theory]
    [InlineData("OnResource", false)]
    [InlineData("OnShard", true)]
    public void Topology_spread_selects_pods_of_the_same_Prometheus_or_shard(string among, bool byShard)
    {
        var constraint = Assert.Single(
            Pod(
                "topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, "
                    + $"additionalLabelSelectors: {among}}}]"
            ).TopologySpreadConstraints
        );

        Assert.Equal("main", constraint.LabelSelector.MatchLabels["prometheus"]);
        Assert.Equal(byShard, constraint.LabelSelector.MatchLabels.ContainsKey("operator.prometheus.io/shard"));
    }

    [Fact]
    public void Shared_Service_keeps_the_Thanos_sidecar_port()
    {
        var plain = Desired();
        var uploading = Desired("thanos: {}");
        var service = PrometheusRendering.RenderGoverningService(uploading, liveHash: null);

        Assert.Equal(["web", "grpc"], service.Spec.Ports.Select(port => port.Name));
        Assert.Equal(["web"], PrometheusRendering.RenderGoverningService(plain, liveHash: null).Spec.Ports.Select(port => port.Name));

        var liveService = PrometheusHashes.Rendered.Service(uploading, null);
        Assert.Equal(liveService, PrometheusHashes.Rendered.Service(plain, liveService));
    }

    /// <summary>
    /// An operator upgrade must not change the Service for other users. Two Prometheus instances must also not overwrite each other's
    /// version of the Service.
    /// </summary>
    [Fact]
    public void Shared_Service_uses_a_numeric_target_port_only_if_a_pod_renames_the_port()
    {
        var plain = Desired();
        var renamed = Desired("portName: http-web");
        var uploading = Desired("thanos: {}");
        Assert.Equal("6e3835d816a7963a", PrometheusHashes.Rendered.Service(plain, null));
        Assert.Equal("web", PrometheusRendering.RenderGoverningService(plain, liveHash: null).Spec.Ports[0].TargetPort);

        var withSidecars = PrometheusHashes.Rendered.Service(uploading, null);
        var both = PrometheusRendering.RenderGoverningService(renamed, withSidecars);
        Assert.Equal(
            ["http-web 9090 9090", "web 19090 9090", "grpc 10901 grpc"],
            both.Spec.Ports.Select(port => $"{port.Name} {port.Port} {port.TargetPort.Value}")
        );

        var liveService = PrometheusHashes.Rendered.Service(renamed, withSidecars);
        Assert.All([plain, renamed, uploading], desired =>
            Assert.Equal(liveService, PrometheusHashes.Rendered.Service(desired, liveService))
        );
        Assert.True(PrometheusRendering.IsGoverningServiceHash(plain, liveService));
    }

    private static V1PodSpec Pod(string spec) => PrometheusRendering.RenderStatefulSet(Desired(spec), 0, 1).Spec.Template.Spec;
}
