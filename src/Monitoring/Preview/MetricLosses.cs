namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the changes of an exporter that can remove series, which the stored samples still contain.</summary>
internal static partial class MetricLosses
{
    /// <summary>Compares the containers of a workload. Of a flag, the result quotes no value that could be a credential.</summary>
    public static IEnumerable<string> ListForExporter(IEnumerable<SpecNode> oldContainers, IEnumerable<SpecNode> newContainers) =>
        from before in oldContainers
        let after = newContainers.FirstOrDefault(container => container["name"] == before["name"])
        from loss in after.Exists ? CompareFlags(ListFlags(before), ListFlags(after)) : [$"removes the container {before["name"].Text}"]
        select loss;

    private static IEnumerable<string> CompareFlags(ILookup<string, string> before, ILookup<string, string> after)
    {
        foreach (var name in before.Union(after).Select(flag => flag.Key).Distinct())
        {
            var removedValues = before[name].Except(after[name]).ToList();
            var addedValues = after[name].Except(before[name]).ToList();
            var isAllowList = AllowListRegex().IsMatch(name);
            var isDenyList = DenyListRegex().IsMatch(name);
            var isCollector = name.TrimStart('-').StartsWith("collect", StringComparison.Ordinal) && !isAllowList && !isDenyList;
            if (
                (isDenyList && addedValues.Count > 0)
                || (isAllowList && !before.Contains(name))
                || (isCollector && addedValues is ["false"])
            )
            {
                yield return $"adds {name}";
            }
            else if (isAllowList && after.Contains(name) && removedValues.Count > 0)
            {
                yield return name is "--resources" or "--collectors"
                    ? $"removes {name}={string.Join(',', removedValues)}"
                    : $"narrows {name}";
            }
            else if (isCollector && !after.Contains(name) && removedValues is ["true"])
            {
                yield return $"removes {name}";
            }
        }
    }

    /// <summary>Returns the items of each flag's comma-separated value. A flag without a value is true.</summary>
    private static ILookup<string, string> ListFlags(SpecNode container) =>
        (
            from argument in container["command"].Texts.Concat(container["args"].Texts)
            let match = FlagRegex().Match(argument)
            where match.Success
            from item in match.Groups["value"].Success ? match.Groups["value"].Value.Split(',') : ["true"]
            select (Name: match.Groups["name"].Value, Item: item)
        ).ToLookup(flag => flag.Name, flag => flag.Item);

    [GeneratedRegex(@"\A(?<name>-[-\w.]+)(?:=(?<value>.*))?\z", RegexOptions.Singleline)]
    private static partial Regex FlagRegex();

    [GeneratedRegex(@"\A--(?:resources|collectors|namespaces|metric-allowlist|collector\..*include)\z")]
    private static partial Regex AllowListRegex();

    [GeneratedRegex(@"\A--?(?:no-collect.*|collector\.(?:disable-defaults|.*exclude)|.*-denylist|disable[-_]metrics)\z")]
    private static partial Regex DenyListRegex();
}
