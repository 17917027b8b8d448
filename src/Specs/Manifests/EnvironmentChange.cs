namespace GitOpsOperator.Specs.Manifests;

/// <summary>Both versions of one object, in the environments that change it alike.</summary>
public sealed record EnvironmentChange<T>(List<DeploymentEnvironment> Environments, List<T> Before, List<T> After);

public static class EnvironmentChange
{
    /// <summary>Pairs the definitions of one object by their environment.</summary>
    /// <param name="isDeleted">Tests whether an environment no longer exists. A new environment then counts as its new name.</param>
    public static List<EnvironmentChange<T>> List<T>(
        List<T> before,
        List<T> after,
        Func<T, DeploymentEnvironment> getEnvironment,
        Func<T, string> getContent,
        Func<DeploymentEnvironment, bool> isDeleted
    )
    {
        var (old, latest) = (before.ToLookup(getEnvironment), after.ToLookup(getEnvironment));
        if (old.Count <= 1 && latest.Count <= 1)
        {
            return [new([.. after.Concat(before).Take(1).Select(getEnvironment)], before, after)];
        }

        string Join(IEnumerable<T> items) => string.Concat(items.Select(getContent));
        var unpairedNames = old.Select(items => items.Key).Where(name => !latest.Contains(name)).ToList();
        var changes = new List<EnvironmentChange<T>>();
        foreach (var items in latest)
        {
            var formerNames = old.Contains(items.Key) ? [] : unpairedNames.Where(isDeleted);
            var formerName = formerNames.MinBy(name => Join(old[name]) != Join(items)) ?? items.Key;
            unpairedNames.Remove(formerName);
            changes.Add(new([items.Key], [.. old[formerName]], [.. items]));
        }

        return
        [
            .. from change in changes.Concat(unpairedNames.Select(name => new EnvironmentChange<T>([name], [.. old[name]], [])))
            group change by (Join(change.Before), Join(change.After)) into alike
            select new EnvironmentChange<T>(
                [.. alike.SelectMany(item => item.Environments)],
                [.. alike.SelectMany(item => item.Before)],
                [.. alike.SelectMany(item => item.After)]
            ),
        ];
    }
}
