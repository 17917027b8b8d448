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
        var history = new Option<string>("--history") { Description = "History file to append the operations to", Required = true };
        var connections = new Option<int>("--connections") { Description = "Number of concurrent writers", DefaultValueFactory = _ => 4 };
        var pause = new Option<int>("--pause")
        {
            Description = "Delay between writes on each connection, in milliseconds",
            DefaultValueFactory = _ => 20,
        };
        var certificates = Certificates();
        var from = new Option<string?>("--from") { Description = "Source IP address, if this machine has several addresses" };
        var command = new Command("write", "Run writes, watches and leases against etcd until interrupted, and log every response.")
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

    public static Command Verify()
    {
        var endpoint = Endpoint();
        var history = new Option<string>("--history") { Description = "History file that the `write` command created", Required = true };
        var certificates = Certificates();
        var command = new Command(
            "verify",
            """
            Check the history that the `write` command recorded against the data in the etcd cluster.
            Exit code: 0 if no acknowledged write was lost and the linearizability, watch and lease checks passed, 3 otherwise.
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
                var histories = await ClientHistories.ReadAsync(path, cancellationToken);
                var verdict = histories.Verify([]);
                var lost = histories.Puts.Lost(
                    await StoredKeys.ReadAsync(
                        parsed.GetRequiredValue(endpoint),
                        TimeProvider.System,
                        cancellationToken,
                        parsed.GetValue(certificates)
                    )
                );
                Console.WriteLine(
                    $"acknowledged writes: {histories.Puts.Acknowledged}, lost: {lost.Count}, "
                        + $"longest pause: {histories.Puts.MaxPause()} ms; "
                        + string.Join("; ", verdict.Lines)
                );
                return lost.Count == 0 && verdict.Holds ? Success : Violated;
            }
        );
        return command;
    }

    private static Option<string?> Certificates() =>
        new("--certificates") { Description = "Directory that contains tls.crt, tls.key and ca.crt, if the cluster uses TLS" };

    private static Option<Uri> Endpoint() =>
        new("--endpoint")
        {
            Description = "URL of the etcd cluster's client Service",
            Required = true,
            CustomParser = result =>
            {
                if (Uri.TryCreate(result.Tokens[0].Value, UriKind.Absolute, out var endpoint))
                {
                    return endpoint;
                }

                result.AddError($"--endpoint: '{result.Tokens[0].Value}' is not a URL, such as http://orders-client.default.svc:2379");
                return null;
            },
        };
}
