using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Expands the <c>$(NAME)</c> variables of the <c>config-reloader</c> container in a Prometheus configuration.</summary>
internal sealed class ConfigurationVariables(RenderingContext context)
{
    /// <summary>The section name under which errors and the Secret and ConfigMap references of the variables are recorded.</summary>
    public const string Section = "variables";

    private readonly ReloaderVariables _variables = PrometheusVariables.Read(context.Spec, context.Input.Namespace);

    /// <summary>
    /// Returns the references of all variables. They are read in advance, because a Secret such as <c>additionalScrapeConfigs</c> can use
    /// any of them. A missing value is an error only if the configuration uses the variable.
    /// </summary>
    public static IEnumerable<ValueUse> FindUses(RenderingInput input) =>
        PrometheusVariables
            .Read(input.Spec, input.Namespace)
            .Sources.Select(source => new ValueUse(Section, ToReference(input, source), FileName: null));

    /// <summary>Expands a monitor's scrape jobs. An error affects only that monitor.</summary>
    public ImmutableArray<ConfigNode> ExpandJobs(ImmutableArray<ConfigNode> jobs) =>
        _variables.IsEmpty ? jobs : [.. jobs.Select(job => ExpandAndReportErrors(job, JobText.GetName(job), allowSecrets: false).Node)];

    /// <summary>Expands a section that comes from the Prometheus manifest or from a Secret that the manifest references.</summary>
    public ConfigNode ExpandSection(ConfigNode section)
    {
        var (expandedSection, unexpandedNames) = ExpandAndReportErrors(section, Section, allowSecrets: true);
        foreach (var variableName in unexpandedNames)
        {
            var problem = PrometheusVariables.FindExpansionProblem(
                _variables,
                context.Spec,
                variableName,
                "the Prometheus manifest",
                allowSecrets: true
            );
            if (problem is not null)
            {
                context.Warn(ReloaderVariables.DescribeProblem(variableName, problem));
            }
        }

        return expandedSection;
    }

    /// <summary>Expands the <c>global</c> section, whose external labels contain a pod name that Prometheus expands.</summary>
    public ConfigNode ExpandGlobal(ConfigNode section) => ExpandAndReportErrors(section, Section, allowSecrets: true).Node;

    private static ValueReference ToReference(RenderingInput input, VariableSource source) =>
        new(source.IsSecret, input.Namespace, source.Name, source.Key);

    private ExpandedNode ExpandAndReportErrors(ConfigNode node, string jobName, bool allowSecrets)
    {
        context.CurrentJobName = jobName;
        var expansion = new VariableExpansion(_variables, ReadValue, allowSecrets);
        var expandedNode = expansion.Expand(node);
        var missingSources = expansion.Sources.Where(source => ReadValue(source) is null);
        foreach (var source in missingSources)
        {
            context.AddError($"cannot expand a variable: {ToReference(context.Input, source)} is missing or unreadable");
        }

        if (expansion.SizeError is { } error)
        {
            context.AddError(error);
        }

        return new ExpandedNode(expandedNode, expansion.Unexpanded);
    }

    private string? ReadValue(VariableSource source) => context.Input.Values.Find(ToReference(context.Input, source));

    private readonly record struct ExpandedNode(ConfigNode Node, IEnumerable<string> UnexpandedNames);
}
