namespace GitOpsOperator.Operator.Tests.Accepted;

/// <summary>Pod settings, each with the field that makes Kubernetes reject it. Valid settings have no field.</summary>
internal static class PodSettingCases
{
    private const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
    private const string Windows = "securityContext.windowsOptions";

    public static readonly (string Setting, string? Field)[] All =
    [
        ("dnsConfig: {searches: ['']}", "dnsConfig.searches[0]"),
        ("hostAliases: [{ip: 10.0.0.1, hostnames: ['']}]", "hostAliases[0].hostnames[0]"),
        (Affinity("topologyKey: zone, namespaces: ['']"), $"affinity.podAffinity.{Required}[0].namespaces[0]"),
        (Affinity("topologyKey: ''"), $"affinity.podAffinity.{Required}[0].topologyKey"),
        (Affinity("topologyKey: zone, namespaces: []"), null),
        ($"affinity: {{nodeAffinity: {{{Required}: {{nodeSelectorTerms: []}}}}}}", $"affinity.nodeAffinity.{Required}.nodeSelectorTerms"),
        (
            "topologySpreadConstraints: [{topologyKey: '', maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]",
            "topologySpreadConstraints[0].topologyKey"
        ),
        ("securityContext: {fsGroup: 2147483648}", "securityContext.fsGroup"),
        ("securityContext: {runAsUser: -1}", "securityContext.runAsUser"),
        ("securityContext: {supplementalGroups: [-1]}", "securityContext.supplementalGroups"),
        ("securityContext: {runAsUser: 2147483647, fsGroup: 0, supplementalGroups: [0]}", null),
        ("securityContext: {sysctls: [{name: A, value: a}]}", "securityContext.sysctls"),
        ("securityContext: {sysctls: [{name: a.b, value: a}, {name: a.b, value: b}]}", "securityContext.sysctls"),
        ("securityContext: {sysctls: [{name: net/ipv4/tcp_syncookies, value: ''}]}", null),
        ("securityContext: {windowsOptions: {gmsaCredentialSpecName: ' '}}", $"{Windows}.gmsaCredentialSpecName"),
        ("securityContext: {windowsOptions: {gmsaCredentialSpec: ''}}", $"{Windows}.gmsaCredentialSpec"),
        ("securityContext: {windowsOptions: {runAsUserName: a/b}}", $"{Windows}.runAsUserName"),
        ("securityContext: {windowsOptions: {runAsUserName: '. '}}", $"{Windows}.runAsUserName"),
        (@"securityContext: {windowsOptions: {runAsUserName: 'NT AUTHORITY\NETWORK SERVICE'}}", null),
    ];

    private static string Affinity(string term) => $"affinity: {{podAffinity: {{{Required}: [{{{term}}}]}}}}";
}
