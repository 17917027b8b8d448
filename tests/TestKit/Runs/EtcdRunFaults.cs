using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Injects faults into members, nodes and the operator.</summary>
internal static class EtcdRunFaults
{
    /// <param name="injectedFault">A fault of <c>gitops-sandbox fault</c>.</param>
    public static Task FaultAsync(this EtcdRun run, string injectedFault, string member, CancellationToken cancellationToken) =>
        Disturb(run).InjectFaultAsync(injectedFault, $"{member}-0", cancellationToken);

    public static Task KillAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        run.FaultAsync("kill", member, cancellationToken);

    public static Task WipeAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        run.FaultAsync("wipe", member, cancellationToken);

    /// <summary>Drops the packets that a member sends to an address.</summary>
    /// <param name="from">The address, optionally with a port.</param>
    public static Task PartitionAsync(this EtcdRun run, string member, string from, CancellationToken cancellationToken) =>
        Disturb(run).PartitionAsync($"{member}-0", from, cancellationToken);

    public static Task LoseNodeAsync(this EtcdRun run, string node, CancellationToken cancellationToken) =>
        Disturb(run).InjectFaultAsync("node-down", node, cancellationToken);

    public static Task ReturnNodeAsync(this EtcdRun run, string node, CancellationToken cancellationToken) =>
        Disturb(run).InjectFaultAsync("node-up", node, cancellationToken);

    /// <summary>Delays every later pod start on a node.</summary>
    public static Task SlowStartAsync(this EtcdRun run, string node, int seconds, CancellationToken cancellationToken) =>
        Disturb(run).DelayAsync("slow-start", node, seconds, cancellationToken);

    /// <summary>Drops the packets that the operator's pod sends to an address.</summary>
    /// <param name="from">The address, optionally with a port.</param>
    public static async Task CutOperatorAsync(this EtcdRun run, string from, CancellationToken cancellationToken) =>
        await run.Environment.PartitionAsync(await FindOperatorPodAsync(run, cancellationToken), from, cancellationToken);

    public static async Task HealOperatorAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        await run.Environment.InjectFaultAsync("heal", await FindOperatorPodAsync(run, cancellationToken), cancellationToken);

    /// <inheritdoc cref="SandboxEnvironment.HoldAsync"/>
    public static Task<HeldWrite> HoldAsync(this EtcdRun run, HoldPoint point, string resource, CancellationToken cancellationToken)
    {
        RealApiServer.SkipHeldWrites(run.Environment);
        return run.Environment.HoldAsync(point, resource, cancellationToken);
    }

    public static Task<CrashAtEveryWrite> WalkAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        CrashAtEveryWrite.BeginAsync(run.Sandbox, cancellationToken);

    /// <summary>Raises a CORRUPT alarm through etcd's HTTP API, because etcdctl can only disarm alarms.</summary>
    /// <param name="through">The member that receives the request.</param>
    public static Task RaiseAlarmAsync(this EtcdRun run, string through, ulong memberId, CancellationToken cancellationToken)
    {
        const string Post = """
            exec 3<>"/dev/tcp/$1-0.orders-peers.default.svc/2379"
            printf 'POST /v3/maintenance/alarm HTTP/1.0\r\nContent-Length: %s\r\n\r\n%s' "${#2}" "$2" >&3 && cat <&3
            """;
        var body = string.Create(CultureInfo.InvariantCulture, $$"""{"action":"ACTIVATE","memberID":"{{memberId}}","alarm":"CORRUPT"}""");
        return Disturb(run).ExecuteAsync(["timeout", "5", "bash", "-c", Post, "post", through, body], cancellationToken);
    }

    /// <summary>Changes a value in a running member's database file, so that the member's data differs from its peers' data.</summary>
    /// <param name="value">A long value, because every occurrence in the file is changed.</param>
    public static Task CorruptAsync(this EtcdRun run, string member, string value, CancellationToken cancellationToken)
    {
        // etcd acknowledges a write before a follower has applied it, and flushes applied writes to the file in batches.
        const string Change = """
            file=$(find "$1" -path "*/data-$2-0_*/member/snap/db")
            until places=$(grep --only-matching --byte-offset --text "$3" "$file" | cut -d: -f1); [ -n "$places" ]; do
              ((SECONDS < 30)) || { echo "Cannot find $3 in $file after 30 seconds." >&2; exit 1; }
              sleep 0.1
            done
            for place in $places; do printf '#' | dd of="$file" bs=1 seek="$place" conv=notrunc status=none; done
            """;
        return Disturb(run).ExecuteAsync(["bash", "-c", Change, "change", run.Sandbox.EnvironmentFolder, member, value], cancellationToken);
    }

    /// <summary>Writes new keys of one megabyte each until etcd reports that its quota is exceeded.</summary>
    public static async Task FillQuotaAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        const string Write = """
            for i in $(seq 100); do
              head -c 1000000 /dev/zero | tr '\0' x | "$1" --endpoints "$2" put "large-$3-$i" 2>&1 \
                | grep -q 'database space exceeded' && exit 0
            done
            exit 1
            """;
        await run.Client.UntilServedAsync(cancellationToken);
        await run.InsideAsync(
            ["bash", "-c", Write, "fill", run.Client.Program, run.Environment.ClientService, Guid.NewGuid().ToString("N")[..8]],
            cancellationToken
        );
    }

    private static SandboxEnvironment Disturb(EtcdRun run)
    {
        run.Audit.MarkDisturbed();
        return run.Environment;
    }

    private static async Task<string> FindOperatorPodAsync(EtcdRun run, CancellationToken cancellationToken)
    {
        string[] get = ["-n", OperatorAccess.Namespace, "get", "pods", "-o", "jsonpath={.items[*].metadata.name}"];
        return $"{OperatorAccess.Namespace}/{(await run.KubectlAsync(get, cancellationToken)).Trim()}";
    }
}
