using System.Globalization;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.Operator.State;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// <c>POST /api/poll</c>: polls the repositories that the caller may see, as their next poll would. Commands ask for it before they show
/// what the operator knows, so that this includes what was just pushed.
/// </summary>
internal sealed class PollRoutes(FreshPolls polls, OperatorState state, ViewerFilter viewers, TimeProvider time) : IFurtherRoutes
{
    public const string Poll = "/api/poll";

    /// <summary>
    /// Parameter of who asks again: milliseconds since the first question. A poll that began since then is enough, so that a git server
    /// that is slower than <see cref="Patience"/> is waited for as well.
    /// </summary>
    public const string Waited = "waited";

    /// <summary>A slow git server is polled on; the caller sees when each repository was last read.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(8);

    public void Map(IEndpointRouteBuilder routes) => routes.MapPost(Poll, (Delegate)AnswerAsync).AddEndpointFilter(viewers);

    private async Task<IResult> AnswerAsync(HttpContext context)
    {
        if (!state.Leadership.IsLeader)
        {
            return Text(StatusCodes.Status503ServiceUnavailable, "this replica stands by, and polls nothing");
        }

        var viewer = ViewerFilter.GetViewer(context);
        using var limit = new CancellationTokenSource(Patience, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, context.RequestAborted);
        try
        {
            await polls.PollAsync(
                [.. state.Repositories.All.Select(one => one.Name).Where(viewer.Sees)],
                ReadWaited(context.Request),
                either.Token
            );
            return Text(StatusCodes.Status200OK, "polled");
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return Text(StatusCodes.Status202Accepted, "a repository is still being polled");
        }
    }

    /// <summary>Anything but a number counts as the first question.</summary>
    private static TimeSpan ReadWaited(HttpRequest request) =>
        int.TryParse(request.Query[Waited], NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : TimeSpan.Zero;

    private static IResult Text(int code, string text) => Results.Text($"{text}\n", statusCode: code);
}
