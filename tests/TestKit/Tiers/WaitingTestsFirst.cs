using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace GitOpsOperator.TestKit.Tiers;

/// <summary>
/// Starts the classes that declare a tier first. They are the slowest and mostly wait for processes, so the in-process tests can use the
/// CPU in the meantime, and no slow class runs alone at the end.
/// </summary>
internal sealed class WaitingTestsFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => FindClass(collection)?.GetCustomAttribute<TierAttribute>() is null)];

    /// <summary>
    /// Finds the test class in the collection's display name, which has the format <c>Test collection for NAMESPACE.CLASS (id: …)</c>.
    /// </summary>
    private static Type? FindClass<TCollection>(TCollection collection)
        where TCollection : ITestCollection =>
        collection
            .TestCollectionDisplayName.Split(' ')
            .Select(Assembly.GetEntryAssembly()!.GetType)
            .FirstOrDefault(type => type is not null);
}
