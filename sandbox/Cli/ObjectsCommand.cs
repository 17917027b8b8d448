using System.CommandLine;
using System.Net;
using GitOpsOperator.Sandbox.Objects;

namespace GitOpsOperator.Sandbox.Cli;

/// <summary>The <c>objects</c> command, which runs an S3-compatible object store for backups.</summary>
internal static class ObjectsCommand
{
    public static Command Create()
    {
        var directory = new Option<string>("--directory") { Description = "Directory with one subdirectory per bucket", Required = true };
        var port = new Option<int>("--port") { Description = "Port to listen on, on all addresses", Required = true };
        var bucket = new Option<string?>("--bucket") { Description = "Name of a bucket to create at startup" };
        var key = new Option<string>("--key-id") { Description = "Access key ID for clients", DefaultValueFactory = _ => "sandbox" };
        var secret = new Option<string>("--secret") { Description = "Secret access key for clients", DefaultValueFactory = _ => "sandbox" };
        var command = new Command("objects", "Run a minimal S3-compatible object store for backups until interrupted.")
        {
            directory,
            port,
            bucket,
            key,
            secret,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var folder = parsed.GetRequiredValue(directory);
                Directory.CreateDirectory(parsed.GetValue(bucket) is { } name ? Path.Combine(folder, name) : folder);
                var options = new ObjectServerOptions(folder, parsed.GetRequiredValue(key), parsed.GetRequiredValue(secret))
                {
                    Address = IPAddress.Any,
                    Port = parsed.GetRequiredValue(port),
                };
                await ObjectServer.RunAsync(options, cancellationToken);
                return 0;
            }
        );
        return command;
    }
}
