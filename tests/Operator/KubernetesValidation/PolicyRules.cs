using System.Text.Json.Nodes;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>
/// Tests each rule in <c>deploy/admission</c> with the operator's service account, using one denied and one allowed request.
/// </summary>
internal sealed class PolicyRules(RealKubernetes kubernetes, CancellationToken cancellationToken)
{
    private const string Namespace = "default";
    private const string Owner = "gitops-operator.dev/owner";

    /// <summary>
    /// Each case has a pod spec fragment with the placeholder GAP, a denied value, an allowed value, and text that the error must contain.
    /// </summary>
    private static readonly (string Spec, string Refused, string Allowed, string Word)[] Pods =
    [
        ("""{"hostNetwork": GAP}""", "true", "false", "hostNetwork"),
        ("""{"hostPID": GAP}""", "true", "false", "hostPID"),
        ("""{"hostIPC": GAP}""", "true", "false", "hostIPC"),
        (Container("""{"privileged": GAP}"""), "true", "false", "privileged"),
        ("""{"initContainers": [{"name": "b", "image": "b", "securityContext": {"privileged": GAP}}]}""", "true", "false", "privileged"),
        (Container("""{"seccompProfile": {"type": "GAP"}}"""), "Unconfined", "RuntimeDefault", "seccomp"),
        (Container("""{"appArmorProfile": {"type": "GAP"}}"""), "Unconfined", "RuntimeDefault", "AppArmor"),
        (Container("""{"seLinuxOptions": {"type": "GAP"}}"""), "spc_t", "container_t", "SELinux"),
        (Container("""{"capabilities": {"add": ["GAP"]}}"""), "SYS_MODULE", "CHOWN", "capabilities"),
        ("""{"securityContext": {"sysctls": [{"name": "GAP", "value": "1"}]}}""", "kernel.msgmax", "net.ipv4.tcp_syncookies", "sysctls"),
        ("""{"containers": [{"name": "a", "image": "a", "ports": [{"containerPort": 80, "hostPort": GAP}]}]}""", "80", "0", "hostPort"),
        ("""{"priorityClassName": "GAP"}""", "system-node-critical", "high", "priority"),
        ("""{"volumes": [{"name": "a", GAP}]}""", """ "hostPath": {"path": "/"}""", """ "emptyDir": {}""", "hostPath"),
        ("""{"volumes": [{"name": "a", GAP}]}""", """ "csi": {"driver": "a"}""", """ "configMap": {"name": "a"}""", "allowed volume types"),
        ("""{"serviceAccountName": "GAP"}""", "admin", "default", "service account admin"),
        ("""{"volumes": [{"name": "a", "secret": {"secretName": "GAP"}}]}""", "passwords", "orders-tls-0", "Secret passwords"),
        (
            """{"volumes": [{"name": "a", "projected": GAP}]}""",
            """{"sources": [{"secret": {"name": "passwords"}}]}""",
            "{}",
            "Secret passwords"
        ),
        (
            """{"containers": [{"name": "a", "image": "a", "envFrom": [{"secretRef": {"name": "GAP"}}]}]}""",
            "passwords",
            "prometheus-main",
            "Secret passwords"
        ),
    ];

    /// <summary>The error messages that the API server returned for denied requests.</summary>
    public List<string> Refusals { get; } = [];

    public async Task TryPodsAsync()
    {
        foreach (var (spec, refused, allowed, word) in Pods)
        {
            foreach (var create in (Func<string, IKubernetesObject<V1ObjectMeta>>[])[Pod, StatefulSet])
            {
                Refused(await ApplyAsync(create(spec.Replace("GAP", refused, StringComparison.Ordinal))), word);
                Assert.Null(await ApplyAsync(create(spec.Replace("GAP", allowed, StringComparison.Ordinal))));
            }
        }

        Refused(await ApplyAsync(WithAppArmor("unconfined")), "annotation");
        Assert.Null(await ApplyAsync(WithAppArmor("runtime/default")));

        var allowing = await kubernetes.AddNamespaceAsync(secrets: "passwords", serviceAccounts: "admin", cancellationToken);
        var named = StatefulSet("""{"serviceAccountName": "admin", "volumes": [{"name": "a", "secret": {"secretName": "passwords"}}]}""");
        Assert.Null(await kubernetes.ApplyAsync(named, allowing, cancellationToken));
    }

    public async Task TryObjectsAsync()
    {
        Refused(await ApplyAsync(ConfigMap("new", isOwn: false)), Owner);
        Assert.Null(await ApplyAsync(ConfigMap("new", isOwn: true)));

        // The operator cannot take ownership of an existing object by adding the owner label.
        foreach (var patch in (string?[])[$$"""{"metadata": {"labels": {"{{Owner}}": "b"} } }""", null])
        {
            var suffix = patch is null ? "deleted" : "patched";
            Refused(await ChangeAsync(ConfigMap($"theirs-{suffix}", isOwn: false), patch), Owner);
            Assert.Null(await ChangeAsync(ConfigMap($"own-{suffix}", isOwn: true), patch));
        }

        const string OwnNamespace = "gitops-operator-system";
        Refused(await kubernetes.ApplyAsync(ConfigMap("gitops-operator-config", isOwn: false), OwnNamespace, cancellationToken), Owner);
        Assert.Null(
            await kubernetes.ApplyAsync(ConfigMap("gitops-operator-default-revisions", isOwn: false), OwnNamespace, cancellationToken)
        );

        var running = Pod("{}");
        running.Metadata.Name = "running";
        Refused(await ChangeAsync(running, """{"spec": {"containers": [{"name": "a", "image": "other"}]}}"""), "change the image");
        Assert.Null(await kubernetes.ChangeAsync(running, Namespace, """{"metadata": {"labels": {"a": "b"}}}""", cancellationToken));

        Refused(await ApplyAsync(Service(["192.0.2.1"])), "externalIPs");
        Assert.Null(await ApplyAsync(Service(null)));

        Refused(await ApplyAsync(Secret("kubernetes.io/service-account-token")), "service-account-token");
        Assert.Null(await ApplyAsync(Secret("Opaque")));
    }

    private static string Container(string securityContext) =>
        $$"""{"containers": [{"name": "a", "image": "a", "securityContext": {{securityContext}} }]}""";

    private static V1ObjectMeta Metadata(string name, bool isOwn = true) =>
        new() { Name = name, Labels = isOwn ? new Dictionary<string, string> { [Owner] = "a" } : null };

    private static V1PodSpec PodSpec(string json)
    {
        var spec = JsonNode.Parse(json)!.AsObject();
        spec.TryAdd("containers", JsonNode.Parse("""[{"name": "a", "image": "a"}]"""));
        return KubernetesJson.Deserialize<V1PodSpec>(spec.ToJsonString());
    }

    private static V1Pod Pod(string spec) => new V1Pod { Metadata = Metadata("a"), Spec = PodSpec(spec) }.Initialize();

    private static V1StatefulSet StatefulSet(string spec) =>
        new V1StatefulSet
        {
            Metadata = Metadata("a"),
            Spec = new()
            {
                ServiceName = "a",
                Selector = new() { MatchLabels = Metadata("a").Labels },
                Template = new() { Metadata = Metadata("a"), Spec = PodSpec(spec) },
            },
        }.Initialize();

    private static V1StatefulSet WithAppArmor(string profile)
    {
        var set = StatefulSet("{}");
        set.Spec.Template.Metadata.Annotations = new Dictionary<string, string>
        {
            ["container.apparmor.security.beta.kubernetes.io/a"] = profile,
        };
        return set;
    }

    private static V1Secret Secret(string type)
    {
        var secret = new V1Secret { Metadata = Metadata("a"), Type = type }.Initialize();
        secret.SetAnnotation("kubernetes.io/service-account.name", "admin");
        return secret;
    }

    private static V1ConfigMap ConfigMap(string name, bool isOwn) => new V1ConfigMap { Metadata = Metadata(name, isOwn) }.Initialize();

    private static V1Service Service(string[]? externalIPs) =>
        new V1Service
        {
            Metadata = Metadata("a"),
            Spec = new() { Ports = [new() { Port = 80 }], ExternalIPs = externalIPs },
        }.Initialize();

    private Task<string?> ApplyAsync(IKubernetesObject<V1ObjectMeta> item) => kubernetes.ApplyAsync(item, Namespace, cancellationToken);

    private async Task<string?> ChangeAsync(IKubernetesObject<V1ObjectMeta> item, string? patch)
    {
        Assert.Null(await kubernetes.StoreAsync(item, Namespace, cancellationToken));
        return await kubernetes.ChangeAsync(item, Namespace, patch, cancellationToken);
    }

    private void Refused(string? response, string word)
    {
        Assert.Contains("ValidatingAdmissionPolicy", response, StringComparison.Ordinal);
        Assert.Contains(word, response, StringComparison.Ordinal);
        Refusals.Add(response!);
    }
}
