using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Tests.Documentation;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Deploy.Chart;

/// <summary>
/// Generates the chart's templates from the Kustomize manifests, including their comments, so that each object is defined only once. The
/// operator's configuration determines which templates are rendered.
/// </summary>
internal static partial class ChartTemplates
{
    // A configuration section may be null.
    public const string Prometheus = "(default dict $.Values.config.prometheus).enabled";
    public const string Alertmanager = "(default dict $.Values.config.alertmanager).enabled";
    private const string EtcdTls = "(default dict $.Values.config.etcd).tls";
    private const string KubeletService = "(default dict $.Values.config.prometheus).kubeletService";

    /// <summary>The namespace of the operator's Lease and of the ConfigMaps that are named after the Lease.</summary>
    private const string Shared = "include \"gitops-operator.leaseNamespace\" $";

    private const string Kubelet = "prometheus/kubelet.yaml";
    private const string Monitoring = "$.Values.monitoring.enabled";

    /// <summary>
    /// The source files in deploy/, each with the condition for rendering it. A null condition means that the file is always rendered.
    /// </summary>
    private static readonly ImmutableArray<(string Source, string? Condition)> Sources =
    [
        ("definitions.yaml", "$.Values.crds.enabled"),
        ("service-account.yaml", null),
        ("rbac.yaml", null),
        ("service.yaml", null),
        ("network-policy.yaml", "$.Values.networkPolicy.enabled"),
        ("disruption-budget.yaml", null),
        ("etcd-tls/rbac.yaml", EtcdTls),
        ("prometheus/definitions.yaml", $"and $.Values.crds.enabled ({Prometheus})"),
        ("prometheus/rbac.yaml", Prometheus),
        ("prometheus/network-policy.yaml", $"and $.Values.networkPolicy.enabled ({Prometheus})"),
        (Kubelet, KubeletService),
        ("alertmanager/rbac.yaml", Alertmanager),
        ("alertmanager/network-policy.yaml", $"and $.Values.networkPolicy.enabled ({Alertmanager})"),
        ("admission/policy.yaml", "$.Values.admissionPolicy.enabled"),
        ("monitoring/pod-monitor.yaml", Monitoring),
        ("monitoring/operator-rules.yaml", Monitoring),
        ("monitoring/etcd-rules.yaml", Monitoring),
        ("namespaced/rbac.yaml", "$.Values.config.namespaces"),
        ("namespaced/access.yaml", "$.Values.config.namespaces"),
        ("namespaced/access-etcd-tls.yaml", $"and $.Values.config.namespaces ({EtcdTls})"),
        ("namespaced/access-prometheus.yaml", $"and $.Values.config.namespaces ({Prometheus})"),
        ("namespaced/access-alertmanager.yaml", $"and $.Values.config.namespaces ({Alertmanager})"),
    ];

    /// <returns>The generated files, with paths relative to the chart folder.</returns>
    public static IEnumerable<(string Path, string Text)> Write()
    {
        foreach (var (source, condition) in Sources)
        {
            yield return ($"templates/{source}", Template(source, condition));
        }

        yield return ("templates/deployment.yaml", Head("deployment.yaml") + DeploymentTemplate.Write(Read));

        // The file is copied because Helm logs a warning for every symbolic link.
        yield return ("files/dashboard.json", Read("monitoring/dashboard.json"));
    }

    /// <summary>Returns the chart's default configuration, which is deploy/config.yaml including its comments.</summary>
    public static string Configuration() => $"config:\n{Line().Replace(Read("config.yaml"), "  $&")}";

    private static string Read(string path) => File.ReadAllText(Path.Combine([Checkout.Deploy, .. path.Split('/')]));

    private static string Head(string source) => $"{{{{- /* Written from deploy/{source} by a test; see CONTRIBUTING.md. */}}}}\n";

    private static string Template(string source, string? condition)
    {
        // Alert rules contain Prometheus templates, which must be escaped so that Helm does not evaluate them.
        var text = Read(source).Replace("{{", "{{`{{`}}", StringComparison.Ordinal);
        var documents = text.Split("\n---\n").Select(document => Document(document.TrimEnd('\n')));
        var body = string.Join("\n---\n", documents);
        if (source.StartsWith("namespaced/access", StringComparison.Ordinal))
        {
            body = $"{{{{- range $namespace := $.Values.config.namespaces }}}}\n---\n{body}\n{{{{- end }}}}";
        }

        if (source == "network-policy.yaml")
        {
            body = Edit(
                body,
                "    # For Git over SSH:\n    # - ports:\n    #     - {protocol: TCP, port: 22}\n",
                "    {{- with $.Values.networkPolicy.egress }}\n    {{- toYaml . | nindent 4 }}\n    {{- end }}\n"
            );
        }

        if (source == "disruption-budget.yaml")
        {
            body = Edit(
                body,
                "  # Allows a drain to evict replicas that are not ready. Kubernetes versions before 1.26 reject this field.\n"
                    + "  # unhealthyPodEvictionPolicy: AlwaysAllow\n",
                "  {{- if semverCompare \">=1.26.0-0\" $.Capabilities.KubeVersion.Version }}\n"
                    + "  # Allows a drain to evict replicas that are not ready.\n"
                    + "  unhealthyPodEvictionPolicy: AlwaysAllow\n"
                    + "  {{- end }}\n"
            );
        }

        if (source == "admission/policy.yaml")
        {
            body = Edit(body, "expression: \"[]\"", "expression: \"{{ include \"gitops-operator.privileges\" $ }}\"");
        }

        if (source == "service.yaml")
        {
            body = Edit(body, "port: 8080", "port: {{ include \"gitops-operator.port\" $ }}");
        }

        if (source == Kubelet)
        {
            body =
                $"{{{{- $kubelet := splitList \"/\" {KubeletService} }}}}\n"
                + body.Replace("namespace: kube-system", "namespace: {{ first $kubelet }}", StringComparison.Ordinal)
                    .Replace("[kubelet]", "[{{ last $kubelet }}]", StringComparison.Ordinal);
        }

        if (source.EndsWith("-rules.yaml", StringComparison.Ordinal))
        {
            body = Annotations()
                .Replace(
                    body,
                    alert =>
                        $$$"""
                            {{{alert.Value}}}
                                        {{- with $.Values.monitoring.runbookUrl }}
                                        runbook_url: {{ . }}#{{{AlertReference.AnchorOf(alert.Groups["name"].Value)}}}
                                        {{- end }}
                            """
                );
        }

        return condition is null ? $"{Head(source)}{body}\n" : $"{Head(source)}{{{{- if {condition} }}}}\n{body}\n{{{{- end }}}}\n";

        string Document(string document)
        {
            var kind = Kind().Match(document).Groups[1].Value;
            var template = Named(document, NamespaceOf(kind, document));
            // A namespace-scoped operator has no cluster-wide permissions, except to list nodes for the kubelet Service.
            return kind == "ClusterRoleBinding" && source != Kubelet
                ? $"{{{{- if not $.Values.config.namespaces }}}}\n{template}\n{{{{- end }}}}"
                : template;
        }

        string? NamespaceOf(string kind, string document)
        {
            if (kind is "CustomResourceDefinition" or "ClusterRole" or "ClusterRoleBinding" || source == "admission/policy.yaml")
            {
                return null;
            }

            if (source.StartsWith("namespaced/access", StringComparison.Ordinal))
            {
                return "$namespace";
            }

            var isShared = kind is "Role" or "RoleBinding" && SharedRole().IsMatch(document);
            return isShared ? Shared : "$.Release.Namespace";
        }
    }

    /// <summary>Adds the names, namespace and labels that Kustomize applies to every object.</summary>
    /// <param name="namespace">The namespace to use if the object does not specify one. Null for a cluster-scoped object.</param>
    public static string Named(string document, string? @namespace)
    {
        var labels = "  labels:\n    app.kubernetes.io/name: gitops-operator\n    app.kubernetes.io/part-of: gitops-operator\n";
        var place = @namespace is null ? "" : $"  namespace: {{{{ {@namespace} }}}}\n";
        var text = document
            .Replace(
                ":gitops-operator-system:gitops-operator'",
                ":{{ $.Release.Namespace }}:{{ $.Values.fullnameOverride }}'",
                StringComparison.Ordinal
            )
            .Replace("== 'gitops-operator-system'", $"== '{{{{ {Shared} }}}}'", StringComparison.Ordinal)
            .Replace(
                ".matches('^gitops-operator-.+-revisions$')",
                " == '{{ include \"gitops-operator.lease\" $ }}-revisions'",
                StringComparison.Ordinal
            )
            .Replace(
                "['kubernetes.io/service-name'] == 'kubelet'",
                $"['kubernetes.io/service-name'] == '{{{{ {KubeletService} | default \"kubelet\" | base }}}}'",
                StringComparison.Ordinal
            )
            .Replace("namespace: gitops-operator-system", "namespace: {{ $.Release.Namespace }}", StringComparison.Ordinal)
            .Replace("[gitops-operator-default]", "{{ include \"gitops-operator.leases\" $ }}", StringComparison.Ordinal)
            .Replace(
                "[gitops-operator-default-revisions]",
                "[{{ include \"gitops-operator.lease\" $ }}-revisions]",
                StringComparison.Ordinal
            );
        text = Metadata()
            .Replace(text, match => $"{match.Groups[1].Value}{(match.Groups[2] is { Length: > 0 } own ? own.Value : place)}{labels}", 1);
        return OwnName().Replace(text, "$1{{ $$.Values.fullnameOverride }}$2");
    }

    /// <exception cref="InvalidOperationException">
    /// The text to replace does not occur exactly once, because deploy/ has changed.
    /// </exception>
    public static string Edit(string text, string old, string @new) =>
        text.Split(old).Length == 2
            ? text.Replace(old, @new, StringComparison.Ordinal)
            : throw new InvalidOperationException(
                $"deploy/ has this {text.Split(old).Length - 1} times, and the chart is written from one:\n{old}"
            );

    [GeneratedRegex("^(?=.)", RegexOptions.Multiline)]
    private static partial Regex Line();

    /// <summary>Matches the lines from an alert's name to its <c>annotations</c> key.</summary>
    [GeneratedRegex("- alert: (?<name>.+)\n(?: +(?! *annotations:).*\n)+ +annotations:$", RegexOptions.Multiline)]
    private static partial Regex Annotations();

    /// <summary>Matches the name of a role for the Lease or for the ConfigMaps that are named after the Lease.</summary>
    [GeneratedRegex("^  name: gitops-operator-(election|stop-switch)$", RegexOptions.Multiline)]
    private static partial Regex SharedRole();

    [GeneratedRegex("^kind: (.+)$", RegexOptions.Multiline)]
    private static partial Regex Kind();

    [GeneratedRegex("^(metadata:\n  name: .+\n)(  namespace: .+\n)?", RegexOptions.Multiline)]
    private static partial Regex Metadata();

    /// <summary>
    /// Matches an object name that must be unique for each installation in a cluster. Labels are not matched, because they do not vary.
    /// </summary>
    [GeneratedRegex("(?<=^ +)((?:name|serviceAccountName|policyName): )gitops-operator((?:-[a-z-]+)?)$", RegexOptions.Multiline)]
    private static partial Regex OwnName();
}
