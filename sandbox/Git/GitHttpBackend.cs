using System.Buffers;
using System.Diagnostics;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Git;

/// <summary>
/// Handles one request by running <c>git http-backend</c> as a CGI program (RFC 3875). The request and response bodies are streamed.
/// </summary>
internal static class GitHttpBackend
{
    private const int MaxHeadLength = 16 * 1024;

    private static readonly TimeSpan EndDeadline = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(
        GitHttpServerOptions options,
        GitHttpRoute route,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        using var backend = Process.Start(StartInfo(options, route, context))
            ?? throw new InvalidOperationException($"{options.GitProgram} did not start.");
        try
        {
            // Drain stderr so that the backend never blocks on it. Git sends messages for the client through its protocol instead.
            var errors = backend.StandardError.BaseStream.CopyToAsync(Stream.Null, cancellationToken);
            var request = SendBodyAsync(context.Request, backend.StandardInput.BaseStream, cancellationToken);
            await ReplyAsync(backend.StandardOutput.BaseStream, context.Response, cancellationToken);
            await Task.WhenAll(request, errors);
            await backend.WaitForExitAsync(cancellationToken);
        }
        finally
        {
            await EndAsync(backend);
        }
    }

    /// <summary>
    /// Closes the backend's pipes, so that it can exit cleanly after the client disconnects. Killing Git during a push would leave the
    /// branch locked permanently.
    /// </summary>
    private static async Task EndAsync(Process backend)
    {
        if (backend.HasExited)
        {
            return;
        }

        await backend.StandardInput.BaseStream.DisposeAsync();
        await backend.StandardOutput.BaseStream.DisposeAsync();
        try
        {
            await backend.WaitForExitAsync(CancellationToken.None).WaitAsync(EndDeadline);
        }
        catch (TimeoutException)
        {
            backend.Kill(entireProcessTree: true);
        }
    }

    private static ProcessStartInfo StartInfo(GitHttpServerOptions options, GitHttpRoute route, HttpContext context)
    {
        var start = new ProcessStartInfo(options.GitProgram, ["http-backend"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = options.Root,
        };
        var path = Environment.GetEnvironmentVariable("PATH");
        var variables = new Dictionary<string, string?>
        {
            ["PATH"] = path,
            ["GIT_PROJECT_ROOT"] = options.Root,
            ["GIT_HTTP_EXPORT_ALL"] = "1",
            ["PATH_INFO"] = route.PathInfo,
            ["QUERY_STRING"] = route.Method == "GET" ? $"service={route.Service}" : "",
            ["REQUEST_METHOD"] = route.Method,
            ["CONTENT_TYPE"] = context.Request.ContentType ?? "",
            ["REMOTE_ADDR"] = context.Connection.RemoteIpAddress?.ToString() ?? "",
            ["HTTP_CONTENT_ENCODING"] = context.Request.Headers.ContentEncoding.ToString(),
            ["GIT_PROTOCOL"] = context.Request.Headers["Git-Protocol"].ToString(),

            // Ignore the system and user Git configuration, and allow pushes.
            ["HOME"] = options.Root,
            ["GIT_CONFIG_NOSYSTEM"] = "1",
            ["GIT_CONFIG_GLOBAL"] = "/dev/null",
            ["GIT_CONFIG_COUNT"] = "1",
            ["GIT_CONFIG_KEY_0"] = "http.receivepack",
            ["GIT_CONFIG_VALUE_0"] = "true",
        };
        if (context.Request.ContentLength is { } length)
        {
            // A chunked body has no length. In that case, the backend reads until the end of its input.
            variables["CONTENT_LENGTH"] = length.ToString();
        }

        start.Environment.Clear();
        foreach (var (name, value) in variables.Where(variable => !string.IsNullOrEmpty(variable.Value)))
        {
            start.Environment[name] = value;
        }

        return start;
    }

    private static async Task SendBodyAsync(HttpRequest request, Stream input, CancellationToken cancellationToken)
    {
        try
        {
            await request.Body.CopyToAsync(input, cancellationToken);
        }
        catch (IOException) when (!cancellationToken.IsCancellationRequested)
        {
            // The backend responded without reading the whole body, for example because it rejected the request.
        }
        finally
        {
            await input.DisposeAsync();
        }
    }

    private static async Task ReplyAsync(Stream output, HttpResponse response, CancellationToken cancellationToken)
    {
        var (head, rest) = await ReadHeadAsync(output, cancellationToken);
        foreach (var line in head.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var colon = line.IndexOf(':');
            if (colon < 0)
            {
                throw new IOException("git http-backend sent a header that is not of the form 'name: value'.");
            }

            var name = line[..colon];
            var value = line[(colon + 1)..].Trim();
            if (name.Equals("Status", StringComparison.OrdinalIgnoreCase))
            {
                response.StatusCode = int.Parse(value.AsSpan(0, 3));
            }
            else
            {
                response.Headers.Append(name, value);
            }
        }

        await response.Body.WriteAsync(rest, cancellationToken);
        await output.CopyToAsync(response.Body, cancellationToken);
    }

    private static async Task<(string Head, ReadOnlyMemory<byte> Body)> ReadHeadAsync(Stream output, CancellationToken cancellationToken)
    {
        var buffer = new ArrayBufferWriter<byte>();
        while (buffer.WrittenCount < MaxHeadLength)
        {
            var read = await output.ReadAsync(buffer.GetMemory(4096), cancellationToken);
            if (read == 0)
            {
                break;
            }

            buffer.Advance(read);
            var end = buffer.WrittenSpan.IndexOf("\r\n\r\n"u8);
            if (end >= 0)
            {
                return (Encoding.ASCII.GetString(buffer.WrittenSpan[..end]), buffer.WrittenMemory[(end + 4)..]);
            }
        }

        throw new IOException("git http-backend exited before it sent all headers.");
    }
}
