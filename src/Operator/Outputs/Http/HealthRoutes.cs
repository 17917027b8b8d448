using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>
/// Serves the liveness probe at <c>/healthz</c> and the readiness probe at <c>/readyz</c>. The readiness response has one line per check,
/// in the format that Kubernetes components use.
/// </summary>
internal static class HealthRoutes
{
    private static readonly HttpMethodMetadata GetOnly = new([HttpMethods.Get]);

    public static void AddChecks(IServiceCollection services, OperatorState state)
    {
        var checks = services
            .AddHealthChecks()
            .AddCheck("live-state", new LiveStateCheck(state))
            .AddCheck("leadership", new LeadershipCheck(state));
        foreach (var repository in state.Repositories.All.Select(repository => repository.Name))
        {
            checks.AddCheck($"repository/{repository}", new RepositoryCheck(state, repository));
        }
    }

    public static void Map(IEndpointRouteBuilder routes)
    {
        // The liveness probe runs no checks, because an unavailable dependency is not a reason to kill the process.
        routes.MapHealthChecks("/healthz", new() { Predicate = _ => false, ResponseWriter = WriteReportAsync }).WithMetadata(GetOnly);
        routes.MapHealthChecks("/readyz", new HealthCheckOptions { ResponseWriter = WriteReportAsync }).WithMetadata(GetOnly);
    }

    private static Task WriteReportAsync(HttpContext context, HealthReport report)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        var checkLines = report.Entries.Select(check => FormatCheck(check.Key, check.Value));
        var body = report.Entries.Count == 0 ? "ok\n" : string.Concat(checkLines);
        return context.Response.WriteAsync(body, context.RequestAborted);
    }

    private static string FormatCheck(string name, HealthReportEntry check)
    {
        var sign = check.Status == HealthStatus.Unhealthy ? '-' : '+';
        var description = check.Description ?? check.Exception?.GetType().Name ?? "ok";
        return $"[{sign}]{name} {description}\n";
    }
}
