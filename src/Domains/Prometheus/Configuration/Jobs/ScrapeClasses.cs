namespace GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

internal static class ScrapeClasses
{
    public static SpecNode FindForMonitor(RenderingContext context, SpecNode monitorSpec)
    {
        var classes = context.Spec["scrapeClasses"].Items.ToArray();
        var className = monitorSpec["scrapeClass"].Text;
        // If two classes have the same name, the last one takes precedence, as in prometheus-operator.
        var namedClass = className is null ? default : classes.LastOrDefault(candidate => candidate["name"].Text == className);
        return namedClass.Exists ? namedClass : classes.FirstOrDefault(IsDefaultClass);
    }

    public static void CheckSingleDefault(RenderingContext context)
    {
        var defaultClasses = context.Spec["scrapeClasses"].Items.Where(IsDefaultClass);
        var defaultClassNames = defaultClasses.Select(scrapeClass => scrapeClass["name"].Text).ToArray();
        if (defaultClassNames.Length > 1)
        {
            context.AddError(
                $"multiple default scrape classes: {string.Join(", ", defaultClassNames)}. Set default: true on only one class"
            );
        }
    }

    private static bool IsDefaultClass(SpecNode scrapeClass) => scrapeClass["default"].Boolean == true;
}
