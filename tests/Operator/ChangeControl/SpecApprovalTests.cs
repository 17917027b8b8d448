namespace GitOpsOperator.Operator.Tests.ChangeControl;

public sealed class SpecApprovalTests
{
    [Theory]
    [InlineData("EtcdCluster", "3.6.17")]
    [InlineData("Valkey", "9.1.0")]
    public void Approval_in_the_spec_equals_the_annotation_and_is_no_change(string kind, string version)
    {
        const string Annotation = $"annotations: {{{ClusterManifest.ApprovalAnnotation}: ab12}}";
        var (plain, annotated, approved) = (Read("", ""), Read(Annotation, ""), Read("", "approve: ab12"));

        Assert.Equal(["ab12"], approved.Approvals.AsEnumerable());
        Assert.Equal(annotated.Annotations, approved.Annotations);
        Assert.Equal(annotated.Fields, approved.Fields);
        Assert.False(approved.DiffersFrom(plain));
        Assert.Equal(plain.Fields, Read("", "approve: ''").Fields);
        Assert.Equal(["ab12", "cd34", "ef56"], Read(Annotation, "approve: 'cd34, ef56'").Approvals.AsEnumerable());

        ClusterManifest Read(string metadataField, string specField)
        {
            var text = $$$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: {{{kind}}}
                metadata: {name: a, {{{metadataField}}} }
                spec: {size: 3, version: {{{version}}}, storage: {size: 8Gi}, resources: {limits: {memory: 1Gi}}, {{{specField}}} }
                """;
            return Assert.Single(
                new ManifestReader(Modules.AllKinds).Read([new("a.yaml", "blob", Encoding.UTF8.GetBytes(text))]).Manifests
            );
        }
    }
}
