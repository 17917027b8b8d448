using System.Collections.Concurrent;
using System.Reflection;
using Xunit.v3;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Deletes the folders of a test's runs after the test, unless it has failed. A run cannot decide this when it is disposed, because the
/// test has no result yet.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class RunFolderCleanupAttribute : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<string, ConcurrentQueue<string>> FoldersByTest = new();

    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => FoldersByTest[test.UniqueID] = new();

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        FoldersByTest.TryRemove(test.UniqueID, out var folders);
        foreach (var folder in folders ?? [])
        {
            if (TestContext.Current.TestState?.Result == TestResult.Failed)
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"The logs are in {folder}");
                continue;
            }

            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Schedules the deletion of a folder. Deletes the folder immediately if no test with this attribute is running.</summary>
    internal static void Schedule(string folder)
    {
        if (TestContext.Current.Test is { } test && FoldersByTest.TryGetValue(test.UniqueID, out var folders))
        {
            folders.Enqueue(folder);
            return;
        }

        Directory.Delete(folder, recursive: true);
    }
}
