using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>Middleware that pauses a request if it matches a hold.</summary>
internal static class HeldWrites
{
    public static async Task HandleAsync(Holds holds, HttpContext context, Func<HttpContext, Task> handle)
    {
        if (context.Request.Query.ContainsKey("dryRun") || await IsPruneProtectionAsync(context))
        {
            await handle(context);
            return;
        }

        if (Take(HoldPoint.Before) is { } before && !await StandAsync(before, context))
        {
            return;
        }

        // A test can register this hold while the same write is paused above.
        await (Take(HoldPoint.After) is { } after ? HandleThenStandAsync(after, context, handle) : handle(context));

        Holds.Hold? Take(HoldPoint point)
        {
            var hold = holds.Take(
                point,
                context.Request.Method,
                context.Request.Path.Value ?? "",
                AccessGate.GetAccount(context)?.ToString()
            );
            if (hold is not null)
            {
                // Buffer the body, because it is read a second time to compute its digest.
                context.Request.EnableBuffering();
            }

            return hold;
        }
    }

    /// <summary>The operator patches the annotations for Argo CD in the background, independently of a cluster's steps.</summary>
    private static async Task<bool> IsPruneProtectionAsync(HttpContext context)
    {
        if (context.Request.ContentType?.StartsWith("application/merge-patch+json", StringComparison.Ordinal) != true)
        {
            return false;
        }

        context.Request.EnableBuffering();
        using var reader = new StreamReader(context.Request.Body, leaveOpen: true);
        var body = await reader.ReadToEndAsync(context.RequestAborted);
        context.Request.Body.Position = 0;
        return body.Contains("\"argocd.argoproj.io/", StringComparison.Ordinal);
    }

    /// <summary>
    /// Handles the write and then pauses. The response is buffered, so the client cannot detect that the write has completed.
    /// </summary>
    private static async Task HandleThenStandAsync(Holds.Hold hold, HttpContext context, Func<HttpContext, Task> handle)
    {
        var body = context.Response.Body;
        using var responseBody = new MemoryStream();
        context.Response.Body = responseBody;
        try
        {
            await handle(context);
            context.Response.Body = body;
            if (await StandAsync(hold, context))
            {
                responseBody.Position = 0;
                await responseBody.CopyToAsync(body, context.RequestAborted);
            }
        }
        finally
        {
            hold.RestoreIfUnused();
        }
    }

    /// <returns>False if the client disconnected while the write was paused.</returns>
    private static async Task<bool> StandAsync(Holds.Hold hold, HttpContext context)
    {
        try
        {
            await hold.StandAsync(await ReadNameAsync(context), context.RequestAborted);
            return true;
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Returns the method, path and body digest of a write. A test uses this text to recognize a repeated write.</summary>
    private static async Task<string> ReadNameAsync(HttpContext context)
    {
        context.Request.Body.Position = 0;
        var digest = await SHA256.HashDataAsync(context.Request.Body, context.RequestAborted);
        context.Request.Body.Position = 0;
        return $"{context.Request.Method} {context.Request.Path} {Convert.ToHexStringLower(digest.AsSpan(0, 8))}";
    }
}
