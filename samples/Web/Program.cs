using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Wetware.Client;
using Wetware.Samples.Web;

var builder = WebApplication.CreateBuilder(args);
builder
    .AddWetwareRuntime()
    .AddQueue<Order>("orders", new() { AttemptsMax = 25, DeadLetters = "failed-orders" })
    .AddHandler<OrderWorker>(new() { Concurrency = 16, RetryDelay = TimeSpan.FromSeconds(2) })
    .AddRecurring("morning-tea", "0 8 * * MON-FRI", new("tea"));

var app = builder.Build();
app.MapHealthChecks("/ready");
app.MapPost("/orders/{item}", async (string item, IMessageQueue<Order> orders, CancellationToken stop) =>
{
    await orders.PublishAsync(new(item), cancellationToken: stop);
    return Results.Accepted();
});
await app.RunAsync();
