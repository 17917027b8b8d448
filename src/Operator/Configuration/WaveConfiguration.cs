using System.Text.Json;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// A group of clusters that are updated together. A cluster belongs to the first wave that matches it; clusters without a wave come last.
/// </summary>
public sealed class WaveConfiguration
{
    private static readonly TimeSpan LongestSoak = TimeSpan.FromDays(30);

    /// <summary>The name shown in status and plans, such as <c>canary</c>.</summary>
    public string Name { get; set; } = "";

    /// <summary>Selects clusters by the labels of their documents, as Kubernetes does. Absent: any labels.</summary>
    [ThereWhenEmpty]
    public LabelSelectorConfiguration? Selector { get; set; }

    /// <summary>
    /// Selects clusters by their keys, <c>*</c> standing for any number of characters: <c>etcd/staging/*</c>. With a selector, both have to
    /// match. Default: all.
    /// </summary>
    public IList<string> Clusters { get; set; } = ["*"];

    /// <summary>For how long every one of them has to be converged and healthy before the next wave begins.</summary>
    public TimeSpan Soak { get; set; }

    /// <summary>How many of them may be in the middle of the change at the same time; 0: any number.</summary>
    public int AtOnce { get; set; }

    internal Wave Wave => new(Name, Selector?.Selector, [.. Clusters], Soak, AtOnce);

    internal IEnumerable<string> Errors(string where)
    {
        if (string.IsNullOrWhiteSpace(Name) || Name == Waves.Rest || Name.Any(char.IsControl))
        {
            yield return $"{where}.name: '{Name}' is no name of a wave; give one, such as canary"
                + (Name == Waves.Rest ? $"; '{Waves.Rest}' is the wave of those that no other has" : "");
        }

        if (Clusters is not { Count: > 0 })
        {
            yield return $"{where}.clusters: names nothing; leave it out to go by the selector alone";
        }

        if (Soak < TimeSpan.Zero || Soak > LongestSoak)
        {
            yield return $"{where}.soak: {Soak} is not between 0 and {LongestSoak.TotalDays} days";
        }

        if (AtOnce < 0)
        {
            yield return $"{where}.atOnce: {AtOnce} is less than nothing; give a number of clusters, or 0 for any number";
        }

        foreach (var error in Selector?.Errors($"{where}.selector") ?? [])
        {
            yield return error;
        }
    }
}

/// <summary>A selector upon labels, as Kubernetes has it everywhere.</summary>
public sealed class LabelSelectorConfiguration
{
    /// <summary>Labels with the values that they have to have.</summary>
    public IDictionary<string, string> MatchLabels { get; set; } = new Dictionary<string, string>();

    /// <summary>Further conditions, all of which have to hold.</summary>
    public IList<LabelConditionConfiguration> MatchExpressions { get; set; } = [];

    internal LabelSelector Selector => new(new(JsonSerializer.SerializeToElement(this, JsonSerializerOptions.Web)));

    internal IEnumerable<string> Errors(string where)
    {
        if (MatchLabels.Count + MatchExpressions.Count == 0)
        {
            yield return $"{where}: names no label; leave it out to mean clusters with any labels";
        }

        foreach (var (condition, index) in MatchExpressions.Select((condition, index) => (condition, index)))
        {
            foreach (var error in condition.Errors($"{where}.matchExpressions[{index}]"))
            {
                yield return error;
            }
        }
    }
}

/// <summary>What one label has to be like.</summary>
public sealed class LabelConditionConfiguration
{
    private static readonly string[] WithValues = ["In", "NotIn"];
    private static readonly string[] WithoutValues = ["Exists", "DoesNotExist"];

    /// <summary>Name of the label.</summary>
    public string Key { get; set; } = "";

    /// <summary><c>In</c>, <c>NotIn</c>, <c>Exists</c> or <c>DoesNotExist</c>.</summary>
    public string Operator { get; set; } = "";

    /// <summary>For <c>In</c> and <c>NotIn</c>.</summary>
    public IList<string> Values { get; set; } = [];

    internal IEnumerable<string> Errors(string where)
    {
        if (Key.Length == 0)
        {
            yield return $"{where}.key: names no label";
        }

        if (!WithValues.Contains(Operator) && !WithoutValues.Contains(Operator))
        {
            yield return $"{where}.operator: '{Operator}' is none of {string.Join(", ", WithValues.Concat(WithoutValues))}";
        }
        else if (WithValues.Contains(Operator) != Values.Count > 0)
        {
            yield return WithValues.Contains(Operator)
                ? $"{where}.values: {Operator} needs some"
                : $"{where}.values: {Operator} takes none; leave them out";
        }
    }
}
