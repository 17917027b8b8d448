using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;
using static GitOpsOperator.Bench.Change.ChangeBench;

namespace GitOpsOperator.Bench.Change;

/// <summary>Scales and upgrades plain etcd processes on loopback with etcdctl, and waits only as long as etcd requires.</summary>
internal static class EtcdctlScript
{
    private const int FirstPort = 24_790;

    public static async Task<ChangeTimes> RunAsync(string folder, bool takesPrecautions, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(folder);
        var members = new List<BackgroundProgram>();
        try
        {
            var first = string.Join(',', Enumerable.Range(0, 3).Select(Entry));
            members.AddRange(Enumerable.Range(0, 3).Select(index => Start(index, Older, first, "new")));
            await Task.WhenAll(Enumerable.Range(0, 3).Select(HealthyAsync));

            var grow = await TimeAsync(async () =>
            {
                for (var index = 3; index < 5; index++)
                {
                    var added = await UntilTakenAsync(["member", "add", $"m{index}", "--learner", $"--peer-urls={Peer(index)}"]);
                    members.Add(Start(index, Older, string.Join(',', Enumerable.Range(0, index + 1).Select(Entry)), "existing"));

                    // The output is "Member  2c53d3cef32ad02 added". etcdctl prints a space instead of a leading zero in the ID.
                    var id = added.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
                    await UntilTakenAsync(["member", "promote", id]);
                    await HealthyAsync(index);
                }
            });
            var snapshot = await TimeAsync(async () =>
            {
                if (takesPrecautions)
                {
                    await UntilTakenAsync(["snapshot", "save", $"{folder}/snapshot.db"]);
                    await UntilTakenAsync(["snapshot", "status", $"{folder}/snapshot.db"]);
                }
            });
            var restarts = await TimeAsync(async () =>
            {
                for (var index = 0; index < 5; index++)
                {
                    await members[index].DisposeAsync();
                    members[index] = Start(index, Newer, "", "existing");
                    await HealthyAsync(index);
                    await Task.Delay(takesPrecautions && index == 0 ? Settle : TimeSpan.Zero, cancellationToken);
                }
            });
            return new(grow, Poll: TimeSpan.Zero, snapshot, restarts, Status: TimeSpan.Zero);
        }
        finally
        {
            foreach (var member in members)
            {
                await member.DisposeAsync();
            }
        }

        BackgroundProgram Start(int index, string version, string initial, string state) =>
            BackgroundProgram.Start(
                [
                    Path.Combine(Binaries.Folder, "etcd", version, "etcd"),
                    $"--name=m{index}",
                    $"--data-dir={folder}/m{index}",
                    $"--listen-client-urls={Client(index)}",
                    $"--advertise-client-urls={Client(index)}",
                    $"--listen-peer-urls={Peer(index)}",
                    $"--initial-advertise-peer-urls={Peer(index)}",
                    .. initial.Length > 0 ? (string[])[$"--initial-cluster={initial}", $"--initial-cluster-state={state}"] : [],
                ],
                Path.Combine(folder, $"m{index}.log")
            );

        async Task HealthyAsync(int index)
        {
            while ((await ProgramRun.RunAsync(Etcdctl(index, ["endpoint", "health"]), null, cancellationToken)).ExitCode != 0)
            {
                await Task.Delay(50, cancellationToken);
            }
        }

        // etcd rejects membership changes until the members have been connected long enough, and rejects promotion while a learner lags.
        async Task<string> UntilTakenAsync(string[] arguments)
        {
            while (true)
            {
                if (await ProgramRun.RunAsync(Etcdctl(0, arguments), null, cancellationToken) is { ExitCode: 0, Output: var output })
                {
                    return output;
                }

                await Task.Delay(50, cancellationToken);
            }
        }
    }

    private static string[] Etcdctl(int index, string[] arguments) =>
        [Path.Combine(Binaries.Folder, "etcd", Older, "etcdctl"), "--endpoints", Client(index), .. arguments];

    private static string Client(int index) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{FirstPort + (2 * index)}");

    private static string Peer(int index) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{FirstPort + (2 * index) + 1}");

    private static string Entry(int index) => $"m{index}={Peer(index)}";

    private static async Task<TimeSpan> TimeAsync(Func<Task> work)
    {
        var clock = Stopwatch.StartNew();
        await work();
        return clock.Elapsed;
    }
}
