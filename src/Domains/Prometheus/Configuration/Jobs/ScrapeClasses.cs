using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

internal static class ScrapeClasses
{
    public static SpecNode Find(RenderingContext context, SpecNode monitor)
    {
        var classes = context.Spec["scrapeClasses"].Items.ToArray();
        var name = monitor["scrapeClass"].Text;
        // If two classes have the same name, the last one takes precedence, as in prometheus-operator.
        var namedClass = name is null ? default : classes.LastOrDefault(candidate => candidate["name"].Text == name);
        return namedClass.Exists ? namedClass : classes.FirstOrDefault(candidate => candidate["default"].Boolean == true);
    }

    public static void CheckSingleDefault(RenderingContext context)
    {
        var defaults = context
            .Spec["scrapeClasses"]
            .Items.Where(candidate => candidate["default"].Boolean == true)
            .Select(candidate => candidate["name"].Text)
            .ToArray();
        if (defaults.Length > 1)
        {
            context.Refuse($"multiple default scrape classes: {string.Join(", ", defaults)}. Set default: true on only one class");
        }
    }
}
