using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Values of <c>spec.storage</c>, which Prometheus, PrometheusAgent and Alertmanager must validate alike.</summary>
internal static class ClaimTemplateCases
{
    private const string Size = "resources: {requests: {storage: 1Gi}}";
    private const string Template = "Warning spec.storage.volumeClaimTemplate";
    private const string WrongType = "Error spec.storage.volumeClaimTemplate";
    private const string Ephemeral = "Error spec.storage.ephemeral.volumeClaimTemplate";

    private static readonly (string Storage, string Finding)[] All =
    [
        (Claim(Size), ""),
        (Claim(""), $"{Template}.spec"),
        (Claim("storageClassName: fast"), $"{Template}.spec"),
        (Claim("resources: {limits: {storage: 1Gi}, requests: {storage: null}}"), $"{Template}.spec"),
        (Claim("resources: {requests: {storage: 0}}"), $"{Template}.spec.resources"),
        (Claim("resources: {requests: {storage: -1Gi}}"), $"{WrongType}.spec.resources.requests.storage"),
        (Claim($"{Size}, accessModes: []"), $"{Template}.spec"),
        (Claim($"{Size}, accessModes: [Write]"), $"{WrongType}.spec.accessModes[0]"),
        (Claim($"{Size}, accessModes: [ReadWriteOncePod, ReadWriteOnce]"), $"{Template}.spec.accessModes"),
        (Claim($"{Size}, volumeMode: ''"), $"{WrongType}.spec.volumeMode"),
        (Claim($"{Size}, storageClassName: Fast"), $"{Template}.spec.storageClassName"),
        (Claim($"{Size}, volumeAttributesClassName: Fast"), $"{Template}.spec.volumeAttributesClassName"),
        (Claim($"{Size}, selector: {{matchLabels: {{team: a b}}}}"), $"{Template}.spec.selector.matchLabels"),
        (Claim($"{Size}, dataSource: {{kind: VolumeSnapshot, name: a}}"), $"{Template}.spec.dataSource.kind"),
        (Claim($"{Size}, dataSource: {{apiGroup: a/v1, kind: B, name: a}}"), $"{Template}.spec.dataSource.apiGroup"),
        (Claim($"{Size}, dataSource: {Source("a")}, dataSourceRef: {Source("a")}"), ""),
        (Claim($"{Size}, dataSource: {Source("a")}, dataSourceRef: {Source("b")}"), $"{Template}.spec.dataSource"),
        ($"volumeClaimTemplate: {{metadata: {{labels: {{team: a b}}}}, spec: {{{Size}}}}}", $"{Template}.metadata.labels"),
        ("volumeClaimTemplate: {metadata: {name: data}}", "Warning spec.storage"),
        ($"emptyDir: {{}}, {Claim("resources: {}")}", ""),
        ($"emptyDir: {{}}, {Claim("storageClassName: fast")}", $"{Template}.spec"),
        ("ephemeral: {}", Ephemeral),
        ("ephemeral: {volumeClaimTemplate: {}}", $"{Ephemeral}.spec"),
        ($"ephemeral: {{{Claim(Size)}}}", $"{Ephemeral}.spec"),
        ($"ephemeral: {{{Claim("accessModes: [ReadWriteOnce]")}}}", $"{Ephemeral}.spec"),
    ];

    /// <summary>Asserts that each value either gets the expected finding or renders no PVC template that Kubernetes rejects.</summary>
    /// <param name="read">Reads a manifest and returns its findings.</param>
    public static void AssertFindings(string apiVersion, string kind, Func<string, IEnumerable<Finding>> read) =>
        Assert.All(All, testCase =>
        {
            var findings = read(
                    $"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: m}}\nspec:\n  storage: {{{testCase.Storage}}}"
                        + "\n  securityContext: {fsGroup: 1}"
                )
                .Where(finding => finding.Location.Line == 5 && finding.Field != "spec.remoteWrite")
                .ToList();
            Assert.Equal(testCase.Finding, string.Join(", ", findings.Select(finding => $"{finding.Severity} {finding.Field}")));
            if (findings.Count == 0 && Render(testCase.Storage) is { } claim)
            {
                Assert.NotEmpty(claim.Spec.AccessModes);
                Assert.True(GitOpsOperator.Monitoring.Spec.Pods.ClaimTemplate.GetSize(claim).IsPositive);
            }
        });

    private static k8s.Models.V1PersistentVolumeClaim? Render(string storage) =>
        GitOpsOperator.Monitoring.Spec.Pods.StorageFields.RenderClaim(
            GitOpsOperator.Specs.Kubernetes.SpecNode.Parse(ServerScenario.Parse($"{{{storage}}}").ToJsonString()),
            "data"
        );

    private static string Claim(string spec) => $"volumeClaimTemplate: {{spec: {{{spec}}}}}";

    private static string Source(string name) => $"{{kind: PersistentVolumeClaim, name: {name}}}";
}
