namespace GitOpsOperator.TestKit.Runs;

/// <summary>Queries and controls the members through the etcd API.</summary>
internal static class EtcdRunMembers
{
    /// <inheritdoc cref="EtcdClient.RunAsync"/>
    public static Task<string> EtcdctlAsync(this EtcdRun run, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        run.Sandbox.MayHaveDrift |= arguments is ["user" or "role" or "auth", ..];
        if (arguments is ["member", not "list", ..])
        {
            run.Audit.MarkDisturbed();
        }

        return run.Client.RunAsync(arguments, cancellationToken);
    }

    /// <summary>Returns etcd's member list.</summary>
    public static async Task<IReadOnlyList<EtcdRun.ListedMember>> MembersAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        [
            .. (await ListAsync(run, cancellationToken)).Select(fields => new EtcdRun.ListedMember(
                fields[0],
                fields[2],
                Started: fields[1] == "started",
                IsLearner: fields[5] == "true"
            )),
        ];

    /// <summary>Returns the peer URLs in etcd's member list.</summary>
    public static async Task<IReadOnlyList<string>> AddressesAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        [.. (await ListAsync(run, cancellationToken)).Select(fields => fields[3])];

    /// <summary>Queries each member for its version.</summary>
    public static async Task<IReadOnlyList<string>> VersionsAsync(
        this EtcdRun run,
        IEnumerable<string> members,
        CancellationToken cancellationToken
    ) =>
        await Task.WhenAll(
            members.Select(async member =>
                (await run.Client.RunOnMemberAsync(member, ["endpoint", "status"], cancellationToken)).Split(", ")[2]
            )
        );

    /// <summary>Returns the log of a member's etcd container.</summary>
    public static Task<string> LogAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        run.Environment.LogAsync($"{member}-0", "etcd", cancellationToken);

    /// <summary>Returns each member's /metrics. A member that does not respond within a second is omitted.</summary>
    public static async Task<IReadOnlyDictionary<string, string>> MetricsAsync(
        this EtcdRun run,
        IEnumerable<string> members,
        CancellationToken cancellationToken
    )
    {
        const string Get =
            """exec 3<>"/dev/tcp/$1-0.orders-peers.default.svc/2381" && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3""";
        var responses = await Task.WhenAll(
            members.Select(async member =>
                (
                    Member: member,
                    Result: await run.Environment.RunAsync(["timeout", "1", "bash", "-c", Get, "get", member], cancellationToken)
                )
            )
        );
        return responses
            .Where(response => response.Result.ExitCode == 0)
            .ToDictionary(response => response.Member, response => response.Result.Output);
    }

    /// <summary>Waits until a member has applied everything that was committed before this call.</summary>
    public static async Task UntilCaughtUpAsync(this EtcdRun run, string member, CancellationToken cancellationToken)
    {
        var committed = await run.Client.ReadAppliedIndexAsync("orders-0", cancellationToken);
        await run.Watchdog.UntilAsync(
            $"{member} to apply index {committed}",
            async token => await run.Client.ReadAppliedIndexAsync(member, token) >= (committed ?? 0),
            cancellationToken
        );
    }

    /// <summary>Moves leadership to the member with the highest index.</summary>
    public static async Task MoveLeaderToLastAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        var status = await run.UntilAsync("a leader", status => status.Members.Any(member => member.Role == "leader"), cancellationToken);
        var leader = status.Members.Single(member => member.Role == "leader").Name;
        var last = status.Members.Select(member => member.Name).Max(StringComparer.Ordinal)!;
        if (leader == last)
        {
            return;
        }

        var id = (await run.MembersAsync(cancellationToken)).Single(member => member.Name == last).Id;
        await run.Client.RunOnMemberAsync(leader, ["move-leader", id], cancellationToken);
    }

    /// <summary>
    /// Shrinks the cluster while the first member to be removed is the leader, so that the operator has to move leadership. Repeats the
    /// attempt if the members elect another leader first.
    /// </summary>
    public static async Task<StatusFile> ShrinkAwayFromLeaderAsync(this EtcdRun run, int from, int to, CancellationToken cancellationToken)
    {
        var moves = run.FindLogTimes("move leadership").Count;
        while (true)
        {
            await run.MoveLeaderToLastAsync(cancellationToken);
            var status = await run.ResizeAsync(to, cancellationToken);
            if (run.FindLogTimes("move leadership").Count > moves)
            {
                return status;
            }

            await run.ResizeAsync(from, cancellationToken);
        }
    }

    private static async Task<IEnumerable<string[]>> ListAsync(EtcdRun run, CancellationToken cancellationToken) =>
        (await run.EtcdctlAsync(["member", "list"], cancellationToken))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(", "));
}
