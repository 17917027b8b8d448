namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>Pod settings, each with the field that makes Kubernetes reject it. Valid settings have no field.</summary>
internal static class PodSettingCases
{
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
    private const string NodeTerm = $"affinity.nodeAffinity.{Required}.nodeSelectorTerms[0]";
    private const string PodTerm = $"affinity.podAffinity.{Required}[0]";
    private const string Windows = "securityContext.windowsOptions";

    public static readonly (string Setting, string? Field)[] All =
    [
        ("dnsConfig: {searches: ['']}", "dnsConfig.searches[0]"),
        ("hostAliases: [{ip: 10.0.0.1, hostnames: ['']}]", "hostAliases[0].hostnames[0]"),
        (Affinity("topologyKey: zone, namespaces: ['']"), $"{PodTerm}.namespaces[0]"),
        (Affinity("topologyKey: ''"), $"{PodTerm}.topologyKey"),
        (Affinity("topologyKey: zone, namespaces: []"), null),
        ($"affinity: {{nodeAffinity: {{{Required}: {{nodeSelectorTerms: []}}}}}}", $"affinity.nodeAffinity.{Required}.nodeSelectorTerms"),
        (NodeAffinity("key: 'a,b', operator: Exists"), $"{NodeTerm}.matchExpressions[0].key"),
        (NodeAffinity("key: '', operator: Exists"), $"{NodeTerm}.matchExpressions[0].key"),
        (NodeAffinity("key: example.com/Disk, operator: Exists"), null),
        (Affinity("topologyKey: zone, labelSelector: {matchLabels: {'a b': c}}"), $"{PodTerm}.labelSelector.matchLabels"),
        (
            Affinity("topologyKey: zone, namespaceSelector: {matchExpressions: [{key: a/b/c, operator: Exists}]}"),
            $"{PodTerm}.namespaceSelector.matchExpressions[0].key"
        ),
        (Affinity("topologyKey: zone, labelSelector: {}, matchLabelKeys: ['a,b']"), $"{PodTerm}.matchLabelKeys"),
        (Affinity("topologyKey: zone, labelSelector: {}, mismatchLabelKeys: ['']"), $"{PodTerm}.mismatchLabelKeys"),
        (Affinity("topologyKey: zone, labelSelector: {}, matchLabelKeys: [a], mismatchLabelKeys: [a]"), $"{PodTerm}.mismatchLabelKeys"),
        (Affinity("topologyKey: zone, labelSelector: {}, matchLabelKeys: [a], mismatchLabelKeys: [b]"), null),
        (Spread("labelSelector: {matchLabels: {'a b': c}}"), "topologySpreadConstraints[0].labelSelector.matchLabels"),
        (Spread("labelSelector: {}, matchLabelKeys: ['a,b']"), "topologySpreadConstraints[0].matchLabelKeys"),
        (Spread("labelSelector: {matchLabels: {app: a}}, matchLabelKeys: [controller-revision-hash]"), null),
        ("nodeSelector: {'a,b': c}", "nodeSelector"),
        ("nodeSelector: {a: 'b,c'}", "nodeSelector"),
        ("nodeSelector: {example.com/disk: ''}", null),
        (
            "topologySpreadConstraints: [{topologyKey: '', maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]",
            "topologySpreadConstraints[0].topologyKey"
        ),
        ("securityContext: {fsGroup: 2147483648}", "securityContext.fsGroup"),
        ("securityContext: {runAsUser: -1}", "securityContext.runAsUser"),
        ("securityContext: {supplementalGroups: [-1]}", "securityContext.supplementalGroups"),
        ("securityContext: {runAsUser: 2147483647, fsGroup: 0, supplementalGroups: [0]}", null),
        (Profile("appArmorProfile", " a"), "securityContext.appArmorProfile.localhostProfile"),
        (Profile("appArmorProfile", new string('ä', 2048)), "securityContext.appArmorProfile.localhostProfile"),
        (Profile("appArmorProfile", "/usr/bin/a b"), null),
        (Profile("seccompProfile", "/a.json"), "securityContext.seccompProfile.localhostProfile"),
        (Profile("seccompProfile", "a/../b.json"), "securityContext.seccompProfile.localhostProfile"),
        (Profile("seccompProfile", " profiles/a..json"), null),
        ("securityContext: {sysctls: [{name: A, value: a}]}", "securityContext.sysctls"),
        ("securityContext: {sysctls: [{name: a.b, value: a}, {name: a.b, value: b}]}", "securityContext.sysctls"),
        ("securityContext: {sysctls: [{name: net/ipv4/tcp_syncookies, value: ''}]}", null),
        ("securityContext: {windowsOptions: {gmsaCredentialSpecName: ' '}}", $"{Windows}.gmsaCredentialSpecName"),
        ("securityContext: {windowsOptions: {gmsaCredentialSpec: ''}}", $"{Windows}.gmsaCredentialSpec"),
        ("securityContext: {windowsOptions: {gmsaCredentialSpec: " + new string('a', 65_537) + "}}", $"{Windows}.gmsaCredentialSpec"),
        ("initContainers: [{name: b, image: b, envFrom: [{secretRef: {}}]}]", "initContainers[0].envFrom[0].secretRef.name"),
        ("initContainers: [{name: b, image: b, envFrom: [{configMapRef: {name: b}}]}]", null),
        ("securityContext: {windowsOptions: {runAsUserName: a/b}}", $"{Windows}.runAsUserName"),
        ("securityContext: {windowsOptions: {runAsUserName: '. '}}", $"{Windows}.runAsUserName"),
        (@"securityContext: {windowsOptions: {runAsUserName: 'NT AUTHORITY\NETWORK SERVICE'}}", null),
    ];

    private static string Affinity(string term) => $"affinity: {{podAffinity: {{{Required}: [{{{term}}}]}}}}";

    private static string NodeAffinity(string expression) =>
        "affinity: {nodeAffinity: {" + Required + ": {nodeSelectorTerms: [{matchExpressions: [{" + expression + "}]}]}}}";

    private static string Profile(string field, string name) =>
        "securityContext: {" + field + ": {type: Localhost, localhostProfile: '" + name + "'}}";

    private static string Spread(string fields) =>
        $"topologySpreadConstraints: [{{topologyKey: zone, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, {fields}}}]";
}
