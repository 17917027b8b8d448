using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

public sealed class EtcdClusterReferenceTests
{
    /// <summary>Set UPDATE_DOCS=1 to regenerate the page.</summary>
    [Fact]
    public void Reference_page_matches_the_generated_text() =>
        GeneratedPage.Matches(EtcdClusterReference.Write(), "docs", "reference", "etcd-cluster.md");

    [Fact]
    public void CRD_in_the_chart_matches_the_field_table() =>
        new CrdSchema(EtcdFieldTable.Table).AssertMatches(EtcdFieldTable.Spec, "definitions.yaml");

    [Fact]
    public void Admission_policy_in_the_chart_matches_the_field_table() =>
        new FieldPolicy(EtcdFieldTable.Table, "EtcdCluster", "etcdclusters").AssertMatches(EtcdFieldTable.Spec);

    [Fact]
    public void Numeric_ranges_in_the_CRD_match_the_field_table()
    {
        var options = EtcdClusterReference.Definition["options"]!["properties"]!;
        var fields = EtcdFieldTable.Table.GetFields("EtcdOptions");
        Assert.All(EtcdOptions.NumericOptions, option =>
            Assert.Equal(
                fields.Single(field => field.Name == option.Name).Details.Range,
                ($"{options[option.Name]!["minimum"]}", $"{options[option.Name]!["maximum"]}")
            )
        );

        // etcd does not start if the election timeout is longer than 50 seconds or shorter than five heartbeat intervals.
        (string, string)? GetRange(string name) => fields.Single(field => field.Name == name).Details.Range;
        Assert.Equal(("1", "1000000000"), GetRange("snapshotCount"));
        Assert.Equal(("1", "10000"), GetRange("heartbeatInterval"));
        Assert.Equal(("5", "50000"), GetRange("electionTimeout"));
    }

    /// <summary>
    /// Missing metadata would cause an exception or an incomplete message, but only when a manifest has an error in that field.
    /// </summary>
    [Fact]
    public void Every_field_has_the_metadata_that_validation_messages_need()
    {
        var types = EtcdFieldTable.Table.Names.Where(name => !FieldTable.Kubernetes.HasType(name));
        Assert.All(types.SelectMany(type => EtcdFieldTable.Table.GetFields(type)).Where(field => !field.Details.IsKubernetes), field =>
        {
            var details = field.Details;
            Assert.True(details.RuleId is null || EtcdValidationRules.All.Any(rule => rule.Id == details.RuleId), "its rule is unknown");
            Assert.True(
                field.Advice.Length > 0 || field.Type is FieldType.Simple { Type: SimpleType.Boolean or SimpleType.Bytes },
                "it has no advice"
            );
            Assert.True(details.ErrorText is not null || field.Type is not FieldType.Formatted { Format.Explain: null }, "it has no fault");
            Assert.Equal(field.Type is FieldType.Simple { Type: SimpleType.Integer or SimpleType.Duration }, details.Range is not null);
            Assert.Equal(field.Type is FieldType.ListType, details.MaxItems != int.MaxValue);
        });
    }
}
