using System.CommandLine;
using System.Net;
using GitOpsOperator.Sandbox.History;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>
/// The <c>write</c> command runs an etcd client that logs its operations. The <c>verify</c> command checks that log against the cluster.
/// </summary>
internal static class HistoryCommands
{
    private const int Success = 0;
    private const int Violated = 3;

    public static Command Write()
    {
        var endpoint = Endpoint();
        var history = new Option<string>("--history") { Description = "File to append to", Required = true };
        var connections = new Option<int>("--connections") { Description = "Writers side by side", DefaultValueFactory = _ => 4 };
        var pause = new Option<int>("--pause")
        {
            Description = "Milliseconds between two writes of one connection",
            DefaultValueFactory = _ => 20,
        };
        var certificates = Certificates();
        var from = new Option<string?>("--from") { Description = "Address to connect from, where the machine has several" };
        var command = new Command("write", "Write to an etcd cluster until interrupted, watch it and hold leases, and log every answer.")
        {
            endpoint,
            history,
            connections,
            pause,
            from,
            certificates,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var writer = new HistoryWriter(
                    parsed.GetRequiredValue(endpoint),
                    parsed.GetRequiredValue(history),
                    TimeProvider.System,
                    parsed.GetValue(from) is { } address ? IPAddress.Parse(address) : null,
                    parsed.GetValue(certificates)
                );
                await writer.RunAsync(parsed.GetValue(connections), TimeSpan.FromMilliseconds(parsed.GetValue(pause)), cancellationToken);
                return Success;
            }
        );
        return command;
    }

    public static Command Verify() => Verify("verify");

    /// <summary>Creates <c>account</c>, a hidden alias for <c>verify</c>.</summary>
    public static Command Account()
    {
        var command = Verify("account");
        command.Hidden = true;
        return command;
    }

    private static Command Verify(string name)
    {
        var endpoint = Endpoint();
        var history = new Option<string>("--history") { Description = "File that `write` made", Required = true };
        var certificates = Certificates();
        var command = new Command(
            name,
            """
            Compare what a writer was told with what the cluster holds. Exit code: 0 nothing lost, all linearizable, watches whole and
            leases kept, 3 otherwise.
            """
        )
        {
            endpoint,
            history,
            certificates,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var path = parsed.GetRequiredValue(history);
                var told = await ClientHistories.ReadAsync(path, cancellationToken);
                var verdict = told.Verify([]);
                var lost = told.Puts.Lost(
                    await StoredKeys.ReadAsync(
                        parsed.GetRequiredValue(endpoint),
                        TimeProvider.System,
                        cancellationToken,
                        parsed.GetValue(certificates)
                    )
                );
                Console.WriteLine(
                    $"acknowledged writes: {told.Puts.Acknowledged}, lost: {lost.Count}, longest pause: {told.Puts.MaxPause()} ms; "
                        + string.Join("; ", verdict.Lines)
                );
                return lost.Count == 0 && verdict.Holds ? Success : Violated;
            }
        );
        return command;
    }

    private static Option<string?> Certificates() =>
        new("--certificates") { Description = "Folder with tls.crt, tls.key and ca.crt, for a cluster with TLS" };

    private static Option<Uri> Endpoint() =>
        new("--endpoint")
        {
            Description = "Client Service of the cluster",
            Required = true,
            CustomParser = result =>
            {
                if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var endpoint))
                {
                    return endpoint;
                }

                result.AddError(
                    $"--endpoint: '{result.Tokens[0].Value}' is no URL; give for example http://orders-client.default.svc:2379"
                );
                return null;
            },
        };
}
