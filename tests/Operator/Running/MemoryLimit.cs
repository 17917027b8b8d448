using System.Globalization;

namespace GitOpsOperator.Operator.Tests.Running;

/// <summary>Simulates a container memory limit with a cgroup (v1 or v2). Creating the cgroup requires root.</summary>
internal sealed class MemoryLimit : IAsyncDisposable
{
    private readonly string? _folder;

    private MemoryLimit(string? folder) => _folder = folder;

    /// <summary>
    /// False if the cgroup could not be created. The process then runs without a limit, and the test only measures its usage.
    /// </summary>
    public bool Holds => _folder is not null;

    public static MemoryLimit TryMake(long bytes)
    {
        (string Root, string Limit)[] versions = [("/sys/fs/cgroup/memory", "memory.limit_in_bytes"), ("/sys/fs/cgroup", "memory.max")];
        foreach (var (root, limit) in versions)
        {
            var folder = Path.Combine(root, $"gitops-operator-test-{Guid.NewGuid():N}");
            try
            {
                if (!File.Exists(Path.Combine(root, "cgroup.procs")))
                {
                    continue;
                }

                Directory.CreateDirectory(folder);
                File.WriteAllText(Path.Combine(folder, limit), bytes.ToString(CultureInfo.InvariantCulture));
                return new(folder);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                // The user lacks permission or the memory controller is unavailable. Try the next cgroup version, or run without a limit.
                if (Directory.Exists(folder))
                {
                    Directory.Delete(folder);
                }
            }
        }

        return new(null);
    }

    /// <summary>
    /// A shell command prefix that moves the shell into the cgroup. The limit also applies to the program that the shell executes.
    /// </summary>
    public string Enter => _folder is null ? "" : $"echo $$ > '{_folder}/cgroup.procs' && ";

    /// <summary>
    /// Deletes the cgroup after its processes have exited. The deletion is retried because the kernel releases the last process with a
    /// delay.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_folder is { } folder)
        {
            await Eventually.SucceedsAsync(
                () =>
                {
                    Directory.Delete(folder);
                    return Task.CompletedTask;
                },
                () => folder,
                CancellationToken.None
            );
        }
    }
}
