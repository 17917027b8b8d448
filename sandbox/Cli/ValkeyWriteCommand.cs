using System.CommandLine;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>
/// Writes to Valkey as two applications would. One keeps its connection until it breaks, and the other connects for each write. A client
/// library would hide errors and reconnections, which are what the tests examine.
/// </summary>
internal static class ValkeyWriteCommand
{
    public static Command Create()
    {
        var host = new Option<string>("--host") { Description = "Host name of the client Service", Required = true };
        var password = new Option<string>("--password") { Description = "Password of the default user", Required = true };
        var command = new Command(
            "valkey-write",
            "Add numbers to the set \"writes\" until interrupted. Prints the number, millisecond and server of each acknowledged write."
        )
        {
            host,
            password,
        };
        command.SetAction((parsed, token) => RunAsync(parsed.GetRequiredValue(host), parsed.GetRequiredValue(password), token));
        return command;
    }

    private static async Task RunAsync(string host, string password, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        var clients = new TcpClient?[2];
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var number = 0; await timer.WaitForNextTickAsync(cancellationToken); number++)
        {
            var client = clients[number % 2] ??= new TcpClient();
            var reply = await SendAsync(client, host, $"AUTH {password}\r\nSADD writes {number}\r\n");
            if (reply == ":1")
            {
                Console.WriteLine($"{number} {clock.ElapsedMilliseconds} {client.Client.RemoteEndPoint}");
            }

            if (reply is null || number % 2 == 1)
            {
                client.Dispose();
                clients[number % 2] = null;
            }
        }
    }

    /// <returns>The reply to the second command, or null if the connection has failed.</returns>
    private static async Task<string?> SendAsync(TcpClient client, string host, string commands)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        try
        {
            await (client.Connected ? ValueTask.CompletedTask : client.ConnectAsync(host, 6379, timeout.Token));
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes(commands), timeout.Token);
            using var reader = new StreamReader(client.GetStream(), leaveOpen: true);
            await reader.ReadLineAsync(timeout.Token);
            return await reader.ReadLineAsync(timeout.Token);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException or InvalidOperationException)
        {
            return null;
        }
    }
}
