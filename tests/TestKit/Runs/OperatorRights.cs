using System.Collections.Immutable;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Every run is made with the rights of deploy/ and no others, so a right that is missing fails it. At the end of all of them: a right that
/// none has needed is one too many.
/// </summary>
public sealed class OperatorRights : IAsyncDisposable
{
    private static readonly Lock Lock = new();
    private static ImmutableHashSet<string>? _unused;

    /// <summary>Null until a run on a real API server has ended. Some rights are needed only there.</summary>
    private static ImmutableHashSet<string>? _usedOnRealServer;

    internal static async Task NoteAsync(SandboxEnvironment environment)
    {
        if (environment.HasRealKubernetes)
        {
            var used = KubeAudit.UsedRules(await File.ReadAllTextAsync(environment.KubeAuditFile)).ToImmutableHashSet();
            lock (Lock)
            {
                _usedOnRealServer = _usedOnRealServer?.Union(used) ?? used;
            }

            return;
        }

        var unused = await OperatorAccess.UnusedAsync(environment, CancellationToken.None);
        lock (Lock)
        {
            _unused = _unused?.Intersect(unused) ?? [.. unused];
        }
    }

    public ValueTask DisposeAsync()
    {
        // Of a part of the tests nothing follows; scripts/test.sh says when it runs them all.
        var allHaveRun = Environment.GetEnvironmentVariable("TEST_WHOLE") == "1";
        if (allHaveRun && _usedOnRealServer is null)
        {
            Console.Error.WriteLine("Unused rights of deploy/ were not looked for: no test ran on a real kube-apiserver");
        }

        if (allHaveRun && _usedOnRealServer is { } used && _unused?.Except(used) is { Count: > 0 } unused)
        {
            throw new InvalidOperationException(
                $"deploy/ grants what no end-to-end test needs: {string.Join("; ", unused.Order(StringComparer.Ordinal))}"
            );
        }

        return ValueTask.CompletedTask;
    }
}
