using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Samples.Orders;

/// <summary>The services and routes of one running instance of the application.</summary>
internal static class OrdersApp
{
    private const int ItemCharsMax = 200;

    public static WebApplication Build(WebApplicationBuilder builder)
    {
        // Without a quorum, a call to Wetware waits for a minute. Without this timeout, the HTTP request would hold up its client and a
        // shutdown for as long.
        builder.Services.AddRequestTimeouts(static all =>
            all.DefaultPolicy = new() { Timeout = TimeSpan.FromSeconds(10), TimeoutStatusCode = 503 }
        );
        var wetware = builder.AddWetware().UseJson(OrderJson.Default);
        wetware.AddQueue<Order>(OrderBook.Orders).AddHandler<ShippingHandler>(new() { Concurrency = 16 });
        wetware.AddQueue<Order>(OrderBook.Shipments);
        builder.Services.AddSingleton<OrderBook>();

        var app = builder.Build();
        app.MapHealthChecks("/live", new() { Predicate = static check => check.Tags.Contains("live") });
        app.MapHealthChecks("/ready", new() { Predicate = static check => check.Tags.Contains("ready") });
        app.UseRequestTimeouts();
        var orders = app.MapGroup("/orders").AddEndpointFilter(AnswerOutageAsync);
        orders.MapPost("/", PlaceAsync);
        orders.MapGet("/{id:guid}", FindAsync);
        return app;
    }

    private static async Task<IResult> PlaceAsync(Order order, OrderBook book, CancellationToken stop)
    {
        if (order.Id == Guid.Empty || order is not { Item.Length: > 0 and <= ItemCharsMax, Quantity: > 0, IsShipped: false })
        {
            return Results.Problem($"an order needs an id, an item of up to {ItemCharsMax} characters and a quantity", statusCode: 400);
        }

        var isOwn =
            await book.PlaceAsync(order, stop)
            || (await book.FindAsync(order.Id, stop) is { } known && known with { IsShipped = false } == order);
        return isOwn ? Results.Accepted($"/orders/{order.Id}") : Results.Problem("another order has this id", statusCode: 409);
    }

    private static async Task<IResult> FindAsync(Guid id, OrderBook book, CancellationToken stop) =>
        await book.FindAsync(id, stop) is { } order ? Results.Ok(order) : Results.NotFound();

    /// <summary>
    /// Answers 503 if the cluster cannot serve a request at present. Every request is safe to repeat, even after an unknown outcome.
    /// </summary>
    private static async ValueTask<object?> AnswerOutageAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        try
        {
            return await next(context);
        }
        catch (WetwareException failure)
            when (failure is { IsTransient: true } or { Reason: FailureReason.OutcomeUnknown or FailureReason.Storage })
        {
            return Results.Problem(failure.Message, statusCode: 503);
        }
    }
}
