using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Alerts;

/// <summary>
/// An Alertmanager webhook receiver (https://prometheus.io/docs/alerting/latest/configuration/#webhook_config) that logs one line for each
/// alert. A GET request returns the number of notifications for each alert.
/// </summary>
public static class AlertReceiver
{
    public static async Task RunAsync(int port, TextWriter output, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Logging.ClearProviders();
        builder.Services.AddRoutingCore();
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Any, port));
        await using var app = builder.Build();
        var counts = new AlertCounts();
        app.Run(context =>
            HttpMethods.IsGet(context.Request.Method)
                ? context.Response.WriteAsJsonAsync(counts.All, JsonSerializerOptions.Web, context.RequestAborted)
                : TakeAsync(context, counts, output)
        );
        await app.StartAsync(cancellationToken);
        await output.WriteLineAsync($"listening on port {port}", cancellationToken);
        try
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // Cancellation is the normal way to stop the receiver.
        }
    }

    private static async Task TakeAsync(HttpContext context, AlertCounts counts, TextWriter output)
    {
        try
        {
            using var notification = await JsonDocument.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted);
            var alerts = AlertCount.Of(notification.RootElement);
            counts.Add(alerts);
            await output.WriteLineAsync(string.Join('\n', alerts.Select(alert => alert.Line)));
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await context.Response.WriteAsync("the request body is not an Alertmanager notification\n");
        }
    }
}
