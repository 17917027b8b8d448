using System.Text.Json;

namespace GitOpsOperator.EndToEnd.Tests;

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
}

/// <summary>One pull request.</summary>
/// <param name="Causes">The texts that the comment must contain.</param>
internal sealed record ProposedShape(ClusterShape Shape, ExpectedOutcome Outcome, params string[] Causes)
{
    /// <summary>The quota that the same pull request sets, or null.</summary>
    public Dictionary<string, decimal>? Quota { get; init; }

    public bool Passes => Outcome is ExpectedOutcome.Converges or ExpectedOutcome.CompletesDespiteBlocker;
}

/// <summary>A sequence of pull requests for one cluster, which has its own namespace.</summary>
/// <param name="Initial">The running cluster, or null if the first pull request creates it.</param>
/// <param name="Quota">The initial quota, or null if the namespace does not exist yet.</param>
internal sealed record VerdictCase(string Scenario, ClusterShape? Initial, Dictionary<string, decimal>? Quota, params ProposedShape[] Pulls)
{
    public const string QuotaName = "team-budget";
    public const string PolicyName = "allowed-tiers";

    /// <summary>The maximum of the LimitRange, in millicores.</summary>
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
        """;

    /// <summary>The name of the case, its namespace and its folder.</summary>
    public string Name => $"{Pulls[0].Shape.Kind}-{Scenario}";

    public string WriteNamespace(Dictionary<string, decimal> quota) =>
        $$"""
            apiVersion: v1
            kind: Namespace
            metadata: {name: {{Name}} }
            ---
            apiVersion: v1
            kind: LimitRange
            metadata: {name: containers, namespace: {{Name}} }
            spec:
              limits:
                - type: Container
                  default: {cpu: {{ClusterShape.DefaultCpu}}m}
                  defaultRequest: {cpu: {{ClusterShape.DefaultCpu / 2}}m}
                  max: {cpu: {{MaxCpu}}m}
            ---
            apiVersion: v1
            kind: ResourceQuota
            metadata: {name: {{QuotaName}}, namespace: {{Name}} }
            spec:
              hard: {{JsonSerializer.Serialize(quota)}}
            """;
}
