using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Specs.Values;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// Serves <c>POST /api/poll</c>, which immediately polls the repositories that the caller may see. Commands call this endpoint before they
/// query the operator, so that their output includes recently pushed commits.
/// </summary>
internal sealed class PollRoutes(OnDemandPolls polls, OperatorState state, ViewerFilter viewers, TimeProvider time) : IAdditionalRoutes
{
    public const string Poll = "/api/poll";

    /// <summary>
    /// The query parameter that a client uses when it retries. The value is the time in milliseconds from the client's first request until
    /// now. Any poll that started within that time satisfies the request. By retrying, a client can wait longer than
    /// <see cref="PollTimeout"/> for a slow Git server.
    /// </summary>
    public const string WaitedParameter = "waited";

    /// <summary>
    /// How long a request waits for the poll. A slower poll continues in the background, and the status API shows when each repository was
    /// last polled.
    /// </summary>
    public static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(8);

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost(Poll, (Delegate)HandleRequestAsync).AddEndpointFilter(viewers);

    private async Task<IResult> HandleRequestAsync(HttpContext context)
    {
        if (!state.Leadership.IsLeader)
        {
            return CreateTextResult(StatusCodes.Status503ServiceUnavailable, "this replica is on standby and does not poll repositories");
        }

        var viewer = ViewerFilter.GetViewer(context);
        using var timeout = new TimeLimit(PollTimeout, time, context.RequestAborted);
        try
        {
            var visibleRepositoryNames = viewer.ListRepositories(state).Select(repository => repository.Name);
            await polls.PollAsync([.. visibleRepositoryNames], ReadElapsedTime(context.Request), timeout.Token);
            return CreateTextResult(StatusCodes.Status200OK, "polled");
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return CreateTextResult(StatusCodes.Status202Accepted, "a repository is still being polled");
        }
    }

    /// <summary>Parses the <c>waited</c> parameter. If the value is missing or invalid, the request is not treated as a retry.</summary>
    private static TimeSpan ReadElapsedTime(HttpRequest request) =>
        int.TryParse(request.Query[WaitedParameter], NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : TimeSpan.Zero;

    private static IResult CreateTextResult(int code, string text) => Results.Text($"{text}\n", statusCode: code);
}
