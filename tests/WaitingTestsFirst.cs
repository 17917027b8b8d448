using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(GitOpsOperator.Tests.WaitingTestsFirst))]

namespace GitOpsOperator.Tests;

/// <summary>
/// The classes that take longest begin first, so that none is left to run alone at the end. Then come those that start processes: they
/// mostly wait, and others compute meanwhile.
/// </summary>
internal sealed class WaitingTestsFirst : ITestCollectionOrderer
{
    /// <summary>Classes with a test of more than a minute.</summary>
    private static readonly string[] Longest = ["DemoTests", "AlertmanagerTests", "ExitRuleTests", "DayTests", "SimulationTests"];

    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection => [.. testCollections.OrderBy(collection => Place(ClassOf(collection)))];

    private static int Place(Type? testClass)
    {
        if (Array.IndexOf(Longest, testClass?.Name) is >= 0 and var place)
        {
            return place;
        }

        var startsProcesses = testClass?.GetCustomAttribute<TierAttribute>() is not null;
        return startsProcesses ? Longest.Length : Longest.Length + 1;
    }

    /// <summary>The collection of one class is called by it: <c>Test collection for NAMESPACE.CLASS (id: …)</c>.</summary>
    private static Type? ClassOf<TCollection>(TCollection collection)
        where TCollection : ITestCollection =>
        collection
            .TestCollectionDisplayName.Split(' ')
            .Select(typeof(WaitingTestsFirst).Assembly.GetType)
            .FirstOrDefault(type => type is not null);
}
