using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.AspNetCore.Api.Routes;
using Wetware.AspNetCore.Requests;

namespace Wetware.AspNetCore.Api;

/// <summary>Maps everything under <c>/v1</c>.</summary>
internal static class ApiEndpoints
{
    public static Operation[] Operations =>
        [
            .. QueueApi.Operations,
            .. PublishApi.Operations,
            .. ConsumeApi.Operations,
            .. ReadApi.Operations,
            .. DeadLetterApi.Operations,
            .. RecurringApi.Operations,
            .. KeyApi.Operations,
            .. WatchApi.Operations,
            .. TransactionApi.Operations,
            .. LockApi.Operations,
            .. PeerApi.Operations,
            .. MachineApi.Operations,
        ];

    public static void Map(IEndpointRouteBuilder parent, HttpGate gate)
    {
        var routes = parent.MapGroup("");
        ((IEndpointConventionBuilder)routes).Add(static endpoint =>
            endpoint.RequestDelegate = RequestMetrics.Around(
                ((RouteEndpointBuilder)endpoint).RoutePattern.RawText!,
                endpoint.RequestDelegate!
            )
        );

        var server = new ApiServer(gate);
        var document = new Lazy<Task<Reply>>(static () => Task.FromResult(ApiDocument.Load()));
        var describe = new Operation("describe", HttpMethods.Get, "/v1/openapi.json", "Describe the API.", _ => document.Value);
        foreach (var path in Operations.Append(describe).GroupBy(static operation => operation.Pattern))
        {
            foreach (var operation in path)
            {
                routes.MapMethods(path.Key, MethodsOf(operation), context => server.ServeAsync(context, operation)).WithMetadata(operation);
            }

            // This catch-all only gets the HTTP methods that the path does not support, because the router prefers endpoints that name a
            // method. It exists because the router's own 405 response has no body.
            var allowed = string.Join(", ", path.SelectMany(MethodsOf));
            routes.Map(path.Key, context =>
                RefuseAsync(
                    context,
                    new(StatusCodes.Status405MethodNotAllowed, "method-not-allowed", $"this route takes {allowed}"),
                    allowed
                )
            );
        }

        // This route has the lowest priority, because an embedding application can have routes of its own under /v1.
        const string Unknown = "there is no such route; see /v1/openapi.json, and write a slash in a name as %2F";
        routes
            .Map("/v1/{**path}", static context => RefuseAsync(context, new(StatusCodes.Status404NotFound, "not-found", Unknown), null))
            .WithOrder(int.MaxValue);
    }

    private static string[] MethodsOf(Operation operation) =>
        operation.Method == HttpMethods.Get && operation.Time == OperationTime.Brief
            ? [HttpMethods.Get, HttpMethods.Head]
            : [operation.Method];

    private static Task RefuseAsync(HttpContext context, Problem problem, string? allowed)
    {
        context.Response.Headers.Allow = allowed;
        return Reply.Of(problem).WriteAsync(context.Response, CancellationToken.None);
    }
}
