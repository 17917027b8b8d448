using System.Collections.Immutable;
using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>
/// Every run has only the permissions of deploy/, so a missing permission fails it. This fixture records which permissions the runs of one
/// job needed. scripts/unused-permissions.sh combines the records of all jobs and reports the permissions that no run needed.
/// </summary>
public sealed class OperatorPermissionAudit : IAsyncDisposable
{
    private static readonly Lock Lock = new();
    private static ImmutableHashSet<string>? _unused;

    /// <summary>
    /// The permissions that were used on a real API server, or null until such a run has finished. Some permissions are needed only on a
    /// real server.
    /// </summary>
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

    public async ValueTask DisposeAsync()
    {
        if (Environment.GetEnvironmentVariable("TEST_PERMISSIONS_FILE") is not { Length: > 0 } file)
        {
            return;
        }

        string[] sandbox = _unused is null ? [] : ["sandbox", .. _unused.Select(rule => $"unused {rule}")];
        string[] real = _usedOnRealServer is null ? [] : ["real", .. _usedOnRealServer.Select(rule => $"used {rule}")];
        await File.WriteAllLinesAsync(file, [.. sandbox, .. real]);
    }
}
