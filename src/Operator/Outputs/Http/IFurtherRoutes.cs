using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>Adds routes, such as webhooks, to the web UI's port from outside the <c>Outputs</c> folder.</summary>
internal interface IFurtherRoutes
{
    void Map(IEndpointRouteBuilder routes);
}
