using GitOpsOperator.Operator.Configuration.Reading;

namespace GitOpsOperator.Distribution.Tests.Deploy.Chart;

/// <summary>Checks that the chart provides the permissions, ports and volumes that the operator needs for different values.</summary>
[Tier(Tier.Long)]
public sealed class ChartValuesTests : IDisposable
{
    private const string Release = "release-space";

    /// <summary>
    /// A non-default value for each setting in values.yaml except <c>config</c>, with any other values that it needs to take effect.
    /// </summary>
    private static readonly Dictionary<string, (string Around, string Values)> Others = new(StringComparer.Ordinal)
    {
        ["image.repository"] = ("", "image: {repository: registry.example.com/gitops-operator}"),
        ["image.tag"] = ("", "image: {tag: 1.2.3}"),
        ["image.digest"] = ("", $"image: {{digest: 'sha256:{new string('a', 64)}'}}"),
        ["image.pullPolicy"] = ("", "image: {pullPolicy: Always}"),
        ["imagePullSecrets"] = ("", "imagePullSecrets: [{name: registry}]"),
        ["toolRegistry"] = ("config: {prometheus: {enabled: true}}", "toolRegistry: registry.example.com"),
        ["toolDigests.promtool-2"] = (
            "config: {prometheus: {enabled: true}}",
            $"toolDigests: {{promtool-2: 'sha256:{new string('a', 64)}'}}"
        ),
        ["toolDigests.promtool-3"] = (
            "config: {prometheus: {enabled: true}}",
            $"toolDigests: {{promtool-3: 'sha256:{new string('a', 64)}'}}"
        ),
        ["toolDigests.amtool"] = ("config: {alertmanager: {enabled: true}}", $"toolDigests: {{amtool: 'sha256:{new string('a', 64)}'}}"),
        ["replicas"] = ("", "replicas: 1"),
        ["resources"] = ("", "resources: {limits: {memory: 2Gi}}"),
        ["nodeSelector"] = ("", "nodeSelector: {disk: ssd}"),
        ["tolerations"] = ("", "tolerations: [{operator: Exists}]"),
        ["affinity"] = ("", "affinity: {nodeAffinity: {}}"),
        ["priorityClassName"] = ("", "priorityClassName: high"),
        ["assignUserIds"] = ("", "assignUserIds: false"),
        ["podSecurityContext"] = ("", "podSecurityContext: {runAsUser: 2000}"),
        ["securityContext"] = ("", "securityContext: {runAsUser: 2000}"),
        ["podAnnotations"] = ("", "podAnnotations: {team: platform}"),
        ["podLabels"] = ("", "podLabels: {team: platform}"),
        ["env"] = ("", "env: [{name: NO_PROXY, value: .svc}]"),
        ["extraVolumes"] = ("", "extraVolumes: [{name: ca, configMap: {name: ca}}]"),
        ["extraVolumeMounts"] = ("", "extraVolumeMounts: [{name: ca, mountPath: /ca}]"),
        ["monitoring.labels"] = ("monitoring: {enabled: true}", "monitoring: {enabled: true, labels: {release: stack}}"),
        ["gitSecret"] = ("", "gitSecret: credentials"),
        ["stateSize"] = ("", "stateSize: 5Gi"),
        ["networkPolicy.enabled"] = ("", "networkPolicy: {enabled: false}"),
        ["networkPolicy.egress"] = ("", "networkPolicy: {egress: [{ports: [{protocol: TCP, port: 22}]}]}"),
        ["crds.enabled"] = ("", "crds: {enabled: false}"),
        ["rbac.aggregateToEdit"] = ("config: {appliedObjects: {enabled: true}}", "rbac: {aggregateToEdit: true}"),
        ["monitoring.enabled"] = ("", "monitoring: {enabled: true}"),
        ["monitoring.runbookUrl"] = (
            "monitoring: {enabled: true}",
            "monitoring: {enabled: true, runbookUrl: 'https://git.example.com/a.md'}"
        ),
        ["admissionPolicy.enabled"] = ("", "admissionPolicy: {enabled: true}"),
        ["fullnameOverride"] = ("", "fullnameOverride: team-a"),
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("chart-values-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{}")]
    [InlineData("{operatorId: team-a}")]
    [InlineData("{leaderElection: {name: ops}}")]
    [InlineData("{leaderElection: {name: ops, namespace: leases}, namespaces: [team-a]}")]
    [InlineData("{shard: {index: 1, of: 3}}")]
    [InlineData("{shard: {index: 0, of: 2}, leaderElection: {name: ops, namespace: leases}, namespaces: [team-a]}")]
    [InlineData("{http: {listen: '*:9090'}}")]
    [InlineData("{http: {listen: '[::]:9090', healthPort: 7070}}")]
    [InlineData("{stateDirectory: /state}")]
    [InlineData("{prometheus: , alertmanager: , shard: , namespaces: }")]
    public async Task Rendered_RBAC_ports_and_volumes_match_the_operator_configuration(string settings)
    {
        var chart = Manifests.Read(await RenderAsync($"config: {settings}\nadmissionPolicy: {{enabled: true}}"));
        var configuration = await ReadAsync(chart);
        var (home, lease) = configuration.LeaseKey;
        var common = configuration.LeaderElection.GetLeaseKey(configuration.OperatorId, "").Name;

        Assert.Equal([.. new[] { lease, common }.Distinct()], ListNames(chart[$"Role {home}/gitops-operator-election"], "leases"));
        if (configuration.Namespaces.Count > 0)
        {
            // The operator reads its own pod to find its image, even if the Lease is in another namespace.
            var ownPod = chart[$"Role {Release}/gitops-operator-own-pod"]["rules"]![0]!;
            Assert.Equal(("pods", "get"), ($"{ownPod["resources"]![0]}", $"{ownPod["verbs"]![0]}"));
            Assert.Contains($"RoleBinding {Release}/gitops-operator-own-pod", chart.Keys);
            Assert.Equal(
                [.. new[] { lease, common }.Distinct(), $"{lease}-revisions"],
                ListNames(chart[$"Role {home}/gitops-operator-stop-switch"], "configmaps")
            );
        }

        var policy = $"{chart["ValidatingAdmissionPolicy /gitops-operator-objects"]["spec"]!["matchConditions"]}";
        Assert.Contains($"'{lease}-revisions'", policy.Replace("\\u0027", "'", StringComparison.Ordinal), StringComparison.Ordinal);

        var container = chart[$"Deployment {Release}/gitops-operator"]["spec"]!["template"]!["spec"]!["containers"]![0]!;
        Assert.Equal(
            [configuration.Http.Endpoint!.Port, configuration.Http.HealthEndpoint!.Port],
            container["ports"]!.AsArray().Select(port => int.Parse($"{port!["containerPort"]}"))
        );
        Assert.Contains(container["volumeMounts"]!.AsArray(), mount => $"{mount!["mountPath"]}" == configuration.StateDirectory);
    }

    [Theory]
    [InlineData("{http: {listen: '127.0.0.1:8080'}}", "config.http.listen")]
    [InlineData("{http: {listen: ''}}", "config.http.listen")]
    [InlineData("{http: }", "config.http.listen")]
    [InlineData("{leaderElection: {enabled: false}}", "replicas")]
    [InlineData("{recording: /var/log/recording}", "config.recording")]
    public async Task Unusable_configuration_is_rejected_at_render_time(string settings, string expected)
    {
        var (code, text) = await Helm.TryAsync(Token, await ArgumentsAsync($"config: {settings}"));

        Assert.NotEqual(0, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("git@git.example.com:a/b.git", "", "22")]
    [InlineData("ssh://git@git.example.com:2222/a/b.git", "", "2222")]
    [InlineData("https://git.example.com/a/b.git", "", "")]
    [InlineData("git@git.example.com:a/b.git", "{ports: [{port: 3128}]}", "3128")]
    public async Task Network_policy_allows_the_port_of_a_repository_unless_the_user_has_own_rules(string url, string rules, string port)
    {
        var values = $"config: {{repositories: [{{name: a, url: '{url}'}}]}}\nnetworkPolicy: {{egress: [{rules}]}}";

        var policy = Manifests.Read(await RenderAsync(values))[$"NetworkPolicy {Release}/gitops-operator"];

        var openRules = policy["spec"]!["egress"]!.AsArray().Where(rule => rule!["to"] is null);
        var ports = openRules.SelectMany(rule => rule!["ports"]!.AsArray()).Select(entry => $"{entry!["port"]}");
        Assert.Equal(port, string.Join(' ', ports.Except(["53", "5353", "443", "6443", "8443"])));
    }

    [Fact]
    public async Task Single_replica_without_leader_election_uses_the_Recreate_strategy()
    {
        var chart = Manifests.Read(await RenderAsync("replicas: 1\nconfig: {leaderElection: {enabled: false}}"));

        Assert.Equal("Recreate", $"{chart[$"Deployment {Release}/gitops-operator"]["spec"]!["strategy"]!["type"]}");
    }

    [Fact]
    public async Task State_volume_is_sized_for_all_repositories()
    {
        const string Repositories = """
            config:
              repositories:
                - {name: a, url: "https://git.example.com/a.git"}
                - {name: b, url: "https://git.example.com/b.git"}
                - {name: c, url: "https://git.example.com/c.git", limits: {maxMirrorBytes: 3221225472}}
            """;

        var pod = Manifests.Read(await RenderAsync(Repositories))[$"Deployment {Release}/gitops-operator"]["spec"]!["template"]!["spec"]!;

        var state = pod["volumes"]!.AsArray().Single(volume => $"{volume!["name"]}" == "state")!;
        Assert.Equal("10Gi", $"{state["emptyDir"]!["sizeLimit"]}");
    }

    [Fact]
    public async Task Admission_policy_allows_the_privileges_of_all_sources()
    {
        const string Values = """
            admissionPolicy: {enabled: true}
            config:
              appliedObjects: {enabled: true, allow: {privileges: [sysctls]}}
              repositories:
                - {name: a, url: "https://git.example.com/a.git", allow: {privileges: [systemPriority, hostPath]}}
                - {name: b, url: "https://git.example.com/b.git", allow: {privileges: [hostPath], importFrom: [old.shop], openServices: []}}
                - {name: c, url: "https://git.example.com/c.git"}
            """;

        var policy = Manifests.Read(await RenderAsync(Values))["ValidatingAdmissionPolicy /gitops-operator-pods"]["spec"]!;

        var allowed = policy["variables"]!.AsArray().Single(variable => $"{variable!["name"]}" == "allowedPrivileges")!;
        Assert.Equal("['systemPriority', 'hostPath', 'sysctls']", $"{allowed["expression"]}");
    }

    [Fact]
    public async Task Every_value_affects_the_rendered_output()
    {
        var values = Manifests.Parse(await File.ReadAllTextAsync(Checkout.File("deploy", "chart", "values.yaml"), Token))!.AsObject();
        values.Remove("config");
        Assert.Equal(Others.Keys.Order(StringComparer.Ordinal), Leaves(values, "").Order(StringComparer.Ordinal));

        foreach (var (path, (around, other)) in Others)
        {
            var section = around.Split(':')[0];
            var without = await RenderAsync(around);
            var with = await RenderAsync(other.StartsWith($"{section}:", StringComparison.Ordinal) ? other : $"{around}\n{other}");
            Assert.True(without != with, $"{path} changes nothing");
        }
    }

    /// <summary>Most other chart tests use only the newest Helm version.</summary>
    [Theory]
    [InlineData("{}")]
    [InlineData("config: {prometheus: , alertmanager: , shard: , namespaces: }")]
    [InlineData("config: {leaderElection: {enabled: false}}")]
    [InlineData("config: {timing: {grace: soon}}")]
    [InlineData("config: {appliedObjects: {enabled: true}}")]
    [InlineData(
        """
            admissionPolicy: {enabled: true}
            monitoring: {enabled: true, runbookUrl: "https://git.example.com/a.md"}
            toolRegistry: registry.example.com
            config:
              prometheus: {enabled: true, kubeletService: kube-system/kubelet}
              alertmanager: {enabled: true}
              namespaces: [team-a]
              shard: {index: 1, of: 3}
              http: {listen: "*:9090"}
              repositories:
                - {name: a, url: "https://git.example.com/a.git", allow: {privileges: [hostPath]}, limits: {maxMirrorBytes: 3221225472}}
            """
    )]
    public async Task Oldest_and_newest_supported_Helm_produce_the_same_result(string values)
    {
        string[] arguments = [.. await ArgumentsAsync(values), "--kube-version=1.30.0"];

        var oldest = await Helm.TryAsync(Helm.Oldest, Token, arguments);
        var newest = await Helm.TryAsync(Helm.Newest, Token, arguments);

        Assert.True(oldest.Code == newest.Code, $"{oldest}\n{newest}");
        Assert.Equal(ListObjects(newest), ListObjects(oldest));

        // Only one of the two Helm versions prints an empty line before each separator.
        static string[] ListObjects((int Code, string Text) rendered) =>
            rendered.Code == 0 ? [.. Manifests.Read(rendered.Text.Replace("\n---\n", "\n\n---\n")).Values.Select(Manifests.Text)] : [];
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static IEnumerable<string> Leaves(JsonObject values, string path) =>
        values.SelectMany(entry =>
            entry.Value is JsonObject { Count: > 0 } section ? Leaves(section, $"{path}{entry.Key}.") : [$"{path}{entry.Key}"]
        );

    private static string[] ListNames(JsonObject role, string resource) =>
        [
            .. role["rules"]!
                .AsArray()
                .Where(rule => $"{rule!["resources"]![0]}" == resource && rule["resourceNames"] is not null)
                .SelectMany(rule => rule!["resourceNames"]!.AsArray())
                .Select(name => $"{name}"),
        ];

    /// <summary>Reads the rendered configuration as the operator would in a pod of the release.</summary>
    private async Task<OperatorConfiguration> ReadAsync(SortedDictionary<string, JsonObject> chart)
    {
        var path = Path.Combine(_folder.FullName, "config.yaml");
        await File.WriteAllTextAsync(path, $"{chart[$"ConfigMap {Release}/gitops-operator-config"]["data"]!["config.yaml"]}", Token);

        // The chart's defaults have no source.
        var configuration = ConfigurationReader.Read(path, _ => null, settings => settings.AppliedObjects.Enabled = true);
        if (configuration.LeaderElection.Namespace.Length == 0)
        {
            configuration.LeaderElection.Namespace = Release;
        }

        return configuration;
    }

    private async Task<string> RenderAsync(string values) => await Helm.RunAsync(Token, await ArgumentsAsync(values));

    private async Task<string[]> ArgumentsAsync(string values)
    {
        var file = Path.Combine(_folder.FullName, "values.yaml");
        await File.WriteAllTextAsync(file, values, Token);
        return ["template", "it", Checkout.File("deploy", "chart"), "--namespace", Release, "--values", file];
    }
}
