using Microsoft.AspNetCore.Routing;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>Lets code outside the <c>Outputs</c> folder add HTTP routes, such as webhooks, to the web UI's port.</summary>
internal interface IAdditionalRoutes
{
    void Map(IEndpointRouteBuilder routes);
}
