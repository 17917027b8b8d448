namespace GitOpsOperator.EndToEnd.Tests.Verdicts;

internal enum ExpectedOutcome
{
    Converges,

    /// <summary>The check passes and the change completes, but an earlier expansion stays blocked.</summary>
    CompletesDespiteBlocker,

    /// <summary>Admission or a quota rejects the pods or their new volumes.</summary>
    Rejected,

    /// <summary>A storage change or a Service is refused. The rule depends on the kind.</summary>
    Blocked,

    Waits,

    /// <summary>The check passes as <c>At risk</c>, and Kubernetes then refuses to create or schedule a pod.</summary>
    AtRisk,

    /// <summary>The pull request edits only restrictions that the cluster meets.</summary>
    Unaffected,

    /// <summary>The check passes, but not as <c>Safe</c>, because the neighbor loses the cluster's service.</summary>
    CutsOffNeighbor,
}

/// <summary>An input of a pull request that the test must first obtain from the running operator.</summary>
internal enum Preparation
{
    None,

    /// <summary>A policy starts to reject all pods of the namespace, and the manifest gets the approval that the review offers.</summary>
    ApproveRejection,

    AddTombstone,
}

/// <summary>The objects that limit the pods of a namespace.</summary>
internal sealed record Restrictions(Dictionary<string, decimal> Quota)
{
    /// <summary>The maximum of the LimitRange, in millicores.</summary>
    public int MaxCpu { get; init; } = VerdictCase.MaxCpu;

    public bool EnforcesRestricted { get; init; }
}

/// <summary>One pull request.</summary>
/// <param name="Causes">The texts that the comment must contain.</param>
internal sealed record ProposedShape(ClusterShape Shape, ExpectedOutcome Outcome, params string[] Causes)
{
    /// <summary>The restrictions that the same pull request sets, or null.</summary>
    public Restrictions? Restrictions { get; init; }

    /// <summary>The change that the same pull request makes to the case's second cluster, or null.</summary>
    public ClusterShape? Neighbor { get; init; }

    public Preparation Preparation { get; init; }

    /// <summary>The verdicts that are correct for a change that completes. Empty if any passing verdict except <c>At risk</c> is.</summary>
    public string[] Verdicts { get; init; } = [];

    public bool Passes => Outcome is not (ExpectedOutcome.Rejected or ExpectedOutcome.Blocked or ExpectedOutcome.Waits);
}

/// <summary>A sequence of pull requests for one cluster, which has its own namespace.</summary>
/// <param name="Initial">The running cluster, or null if the first pull request creates it.</param>
/// <param name="Quota">The initial quota, or null if the namespace does not exist yet.</param>
internal sealed record VerdictCase(string Scenario, ClusterShape? Initial, Dictionary<string, decimal>? Quota, params ProposedShape[] Pulls)
{
    public const string QuotaName = "team-budget";
    public const string PolicyName = "allowed-tiers";

    /// <summary>The namespace label that enables a policy which rejects the image of every pod.</summary>
    public const string RegistryLabel = "internal-registry-only";
    public const string RegistryMessage = "images must come from registry.example.com";

    /// <summary>The initial maximum of the LimitRange, in millicores.</summary>
    public const int MaxCpu = 2000;

    public const string SharedObjects = $$"""
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: expandable}
        provisioner: gitops-operator.dev/sandbox
        allowVolumeExpansion: true
        ---
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: fixed}
        provisioner: gitops-operator.dev/sandbox
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: {{PolicyName}} }
        spec:
          matchConstraints:
            resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [pods]}]
          validations:
            - expression: object.metadata.?labels.?tier.orValue('') != 'reserved'
              message: this tier is reserved
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: {{PolicyName}} }
        spec: {policyName: {{PolicyName}}, validationActions: [Deny]}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: allowed-registries}
        spec:
          matchConstraints:
            namespaceSelector: {matchExpressions: [{key: {{RegistryLabel}}, operator: Exists}]}
            resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
          validations:
            - expression: object.spec.containers.all(container, container.image.startsWith('registry.example.com/'))
              message: {{RegistryMessage}}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: allowed-registries}
        spec: {policyName: allowed-registries, validationActions: [Deny]}
        """;

    /// <summary>A second running cluster in the namespace, or null.</summary>
    public ClusterShape? Neighbor { get; init; }

    /// <summary>The name of the case, its namespace and its folder.</summary>
    public string Name => $"{Pulls[0].Shape.Kind}-{Scenario}";

    public Restrictions? Restrictions => Quota is null ? null : new(Quota);

    /// <summary>Lets a ServiceAccount discover the targets and Alertmanagers of its namespace.</summary>
    public static string WriteDiscoveryAccess(string namespaceName, string account = "default") =>
        $$"""
            apiVersion: rbac.authorization.k8s.io/v1
            kind: Role
            metadata: {name: discovery, namespace: {{namespaceName}} }
            rules:
              - {apiGroups: ["", discovery.k8s.io], resources: [services, endpoints, endpointslices, pods], verbs: [get, list, watch]}
            ---
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {name: discovery, namespace: {{namespaceName}} }
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: discovery}
            subjects: [{kind: ServiceAccount, name: {{account}}, namespace: {{namespaceName}} }]
            """;

    /// <summary>Lists the files for the arguments that are not null.</summary>
    public RepositoryFile[] ListFiles(ClusterShape?[] shapes, Restrictions? restrictions)
    {
        var manifests = shapes.OfType<ClusterShape>().Select(shape => new RepositoryFile(GetFileName(shape), shape.WriteManifest(Name)));
        return restrictions is null
            ? [.. manifests]
            : [.. manifests, new($"{Name}/namespace.yaml", WriteNamespace(restrictions), IsPrerequisite: true)];
    }

    public string GetFileName(ClusterShape shape) => $"{Name}/{shape.Name}.yaml";

    private string WriteNamespace(Restrictions restrictions) =>
        $$"""
            apiVersion: v1
            kind: Namespace
            metadata:
              name: {{Name}}
              labels: {team: shop{{(restrictions.EnforcesRestricted ? ", pod-security.kubernetes.io/enforce: restricted" : "")}} }
            ---
            {{WriteDiscoveryAccess(Name)}}
            ---
            apiVersion: v1
            kind: LimitRange
            metadata: {name: containers, namespace: {{Name}} }
            spec:
              limits:
                - type: Container
                  default: {cpu: {{ClusterShape.DefaultCpu}}m}
                  defaultRequest: {cpu: {{ClusterShape.DefaultCpu / 2}}m}
                  max: {cpu: {{restrictions.MaxCpu}}m}
            ---
            apiVersion: v1
            kind: ResourceQuota
            metadata: {name: {{QuotaName}}, namespace: {{Name}} }
            spec:
              hard: {{JsonSerializer.Serialize(restrictions.Quota)}}
            """;
}
