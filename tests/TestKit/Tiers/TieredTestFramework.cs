using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace GitOpsOperator.TestKit.Tiers;

/// <summary>
/// Gives every test case exactly one tier trait, and omits the cases outside the shard that <c>TEST_SHARD</c> names. Plain traits cannot
/// do this, because xunit adds a method's traits to its class's traits instead of replacing them.
/// </summary>
public sealed class TieredTestFramework : XunitTestFramework
{
    /// <summary>Prepares the test process, and thereby its children, before the first fixture starts.</summary>
    static TieredTestFramework()
    {
        // Default images name real registries. A test of the lookup sets imageLookup.enabled, and lists only its own server.
        Environment.SetEnvironmentVariable("GITOPS_OPERATOR_IMAGE_LOOKUP", "false");
        Binaries.AddToolsToPath();
        NoProcesses.Forbid();
    }

    /// <summary>Returns the most specific tier of a test case, and rejects traits that would hide the case from the tier filters.</summary>
    /// <param name="traits">The traits of the test case, including those of its theory row.</param>
    public static string ResolveTier(Type testClass, MethodInfo method, IReadOnlyDictionary<string, HashSet<string>> traits)
    {
        var declared = method.GetCustomAttribute<TierAttribute>()
            ?? testClass.GetCustomAttribute<TierAttribute>()
            ?? testClass.Assembly.GetCustomAttribute<TierAttribute>();
        var tier = traits.TryGetValue(Tier.Trait, out var rowTiers) ? string.Join(" and ", rowTiers) : declared?.Name ?? Tier.Check;
        if (tier is not (Tier.Check or Tier.Test or Tier.Long or Tier.Nightly or Tier.Storm or Tier.Cluster))
        {
            throw new InvalidOperationException($"invalid tier \"{tier}\" on {testClass.Name}.{method.Name}: use one constant of Tier");
        }

        if (traits.Keys.FirstOrDefault(name => name != Tier.Trait) is { } unknown)
        {
            throw new InvalidOperationException(
                $"unknown trait \"{unknown}\" on {testClass.Name}.{method.Name}: no command selects it. Use [Tier(...)] instead."
            );
        }

        return tier;
    }

    protected override ITestFrameworkDiscoverer CreateDiscoverer(Assembly assembly) =>
        new Discoverer(((XunitTestFrameworkDiscoverer)base.CreateDiscoverer(assembly)).TestAssembly);

    private sealed class Discoverer(IXunitTestAssembly assembly) : XunitTestFrameworkDiscoverer(assembly)
    {
        private readonly TestShard _shard = TestShard.Parse(Environment.GetEnvironmentVariable("TEST_SHARD"));

        protected override async ValueTask<bool> FindTestsForMethod(
            IXunitTestMethod testMethod,
            ITestFrameworkDiscoveryOptions discoveryOptions,
            Func<ITestCase, ValueTask<bool>> discoveryCallback
        )
        {
            // Filters and shards see the rows of a theory only if each row is a test case.
            discoveryOptions.SetValue<bool?>(TestOptionsNames.Discovery.PreEnumerateTheories, true);
            var cases = new List<IXunitTestCase>();
            await base.FindTestsForMethod(testMethod, discoveryOptions, found =>
            {
                cases.Add((IXunitTestCase)found);
                return new(true);
            });

            if (cases.Count == 0)
            {
                return true;
            }

            var position = testMethod
                .TestClass.Class.GetMethods()
                .Count(other => string.CompareOrdinal(other.Name, testMethod.MethodName) < 0 && other.IsDefined(typeof(FactAttribute)));
            foreach (var (row, testCase) in cases.OrderBy(found => found.TestCaseDisplayName, StringComparer.Ordinal).Index())
            {
                if (_shard.Contains(position, row) && !await discoveryCallback(AssignTier((XunitTestCase)testCase)))
                {
                    return false;
                }
            }

            return true;
        }

        /// <summary>xunit only logs an exception of the discovery, so an invalid tier becomes a failing case of the check tier.</summary>
        private static XunitTestCase AssignTier(XunitTestCase testCase)
        {
            var method = testCase.TestMethod;
            try
            {
                testCase.Traits[Tier.Trait] = [ResolveTier(method.TestClass.Class, method.Method, testCase.Traits)];
                return testCase;
            }
            catch (InvalidOperationException invalid)
            {
                var failing = new ExecutionErrorTestCase(
                    method,
                    testCase.TestCaseDisplayName,
                    testCase.UniqueID,
                    null,
                    null,
                    invalid.Message
                );
                failing.Traits[Tier.Trait] = [Tier.Check];
                return failing;
            }
        }
    }
}
