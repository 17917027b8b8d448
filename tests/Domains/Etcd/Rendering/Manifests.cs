using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>Builds manifests of the cluster <c>orders</c> from a few spec fields in YAML flow style.</summary>
internal static class Manifests
{
    public static EtcdDesired Desired(string fields, string volume = "8Gi") =>
        EtcdTestStates.Desired(3).Changed(_ => SpecManifests.ParseSpec(Text(fields, volume)));

    public static IEnumerable<Finding> Findings(string fields, string volume = "8Gi") => SpecManifests.Read(Text(fields, volume)).Findings;

    private static string Text(string fields, string volume) =>
        "{apiVersion: gitops-operator.dev/v1alpha1, kind: EtcdCluster, metadata: {name: orders}, "
        + $"spec: {{size: 3, version: 3.5.33, storage: {{size: {volume}}}, {fields}}}}}";
}
