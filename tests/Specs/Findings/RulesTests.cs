using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Specs.Tests.Findings;

public sealed partial class RulesTests
{
    [Fact]
    public void Rule_IDs_are_unique_kebab_case_and_have_a_one_line_description()
    {
        var rules = ManifestKinds.Rules.ToArray();
        Assert.All(rules, rule => Assert.Matches(KebabCase(), rule.Id));
        Assert.All(rules, rule => Assert.Matches(@"\A[A-Z][^\n]+\.\z", rule.Meaning));
        Assert.Distinct(rules.Select(rule => rule.Id));
    }

    [Fact]
    public void Every_declared_rule_is_registered()
    {
        var declared = new[]
        {
            typeof(ManifestRules),
            typeof(EtcdValidationRules),
            typeof(GitOpsOperator.Reconcile.Members.Settings.MemberRules),
            typeof(GitOpsOperator.Reconcile.Members.Hibernation.HibernateField),
            typeof(PrometheusValidationRules),
            typeof(ServerValidationRules),
        }
            .SelectMany(table => table.GetFields())
            .Where(field => field.FieldType == typeof(Rule))
            .Select(field => (Rule)field.GetValue(null)!);
        Assert.Equal(declared.OrderBy(rule => rule.Id), ManifestKinds.Rules.OrderBy(rule => rule.Id));
    }

    [GeneratedRegex(@"\A[a-z0-9]+(-[a-z0-9]+)*\z")]
    private static partial Regex KebabCase();
}
