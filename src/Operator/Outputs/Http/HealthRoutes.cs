using GitOpsOperator.Operator.State;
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
    private static readonly HttpMethodMetadata Get = new([HttpMethods.Get]);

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
        routes.MapHealthChecks("/healthz", new() { Predicate = _ => false, ResponseWriter = WriteReportAsync }).WithMetadata(Get);
        routes.MapHealthChecks("/readyz", new HealthCheckOptions { ResponseWriter = WriteReportAsync }).WithMetadata(Get);
    }

    private static Task WriteReportAsync(HttpContext context, HealthReport report)
    {
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        return context.Response.WriteAsync(
            report.Entries.Count == 0 ? "ok\n" : string.Concat(report.Entries.Select(entry => FormatCheck(entry.Key, entry.Value))),
            context.RequestAborted
        );
    }

    private static string FormatCheck(string name, HealthReportEntry entry) =>
        $"[{(entry.Status == HealthStatus.Unhealthy ? '-' : '+')}]{name} {entry.Description ?? entry.Exception?.GetType().Name ?? "ok"}\n";
}
