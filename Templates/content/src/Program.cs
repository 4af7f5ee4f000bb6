using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Service;
using Wetware.AspNetCore;
using Wetware.Client;

var builder = WebApplication.CreateBuilder(args);

var wetware = builder.AddWetwareRuntime();

// The delay of a retry doubles from a second up to five minutes, so 25 attempts outlast an outage of an hour.
// A handler waits for a commit, as a request does. So it keeps up only if as many handlers as requests can run at a time.
wetware
    .AddQueue<Order>("orders", new() { AttemptsMax = 25, DeadLetters = "failed-orders" })
    .AddHandler<OrderHandler>(new() { Concurrency = 1024, Timeout = TimeSpan.FromMinutes(1) });

// An order's idempotency key must outlive its retries. A week also leaves time to retry a failed order by hand.
wetware.AddMachine<Sales>("sales", machine => machine with { IdempotencyKeyLifetime = TimeSpan.FromDays(7) });
builder.Services.AddHttpClient().AddSingleton<Warehouse>();

// Each process gets an instance id, by which alerts tell the copies apart. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES override both.
var telemetry = builder
    .Services.AddOpenTelemetry()
    .ConfigureResource(resource => resource.AddService(builder.Environment.ApplicationName).AddEnvironmentVariableDetector())
    .WithTracing(traces => traces.AddAspNetCoreInstrumentation().AddSource("Wetware"))
    .WithMetrics(metrics => metrics.AddAspNetCoreInstrumentation().AddMeter("Wetware"));
if (!string.IsNullOrEmpty(builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"]))
{
    telemetry.UseOtlpExporter();
}

var app = builder.Build();
if (app.Environment.IsDevelopment())
{
    app.MapGroup("/wetware")
        .MapWetware(
            new()
            {
                Dashboard = true,
                LogDashboardToken = true,
                LoopbackOnly = true,
            }
        );
}

app.MapHealthChecks("/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapPost("/orders", async (Order order, IMessageQueue<Order> orders, CancellationToken stop) =>
{
    if (order is not { Id.Length: > 0 and <= 100, Item.Length: > 0 and <= 100, Quantity: > 0 })
    {
        return Results.Problem("an order needs an id and an item of up to 100 characters, and a quantity", statusCode: 400);
    }

    await orders.PublishAsync(order, cancellationToken: stop);
    return Results.Accepted();
});
app.MapGet("/sales/{item}", (string item, IRemoteMachine<Order, string, long> sales, CancellationToken stop) =>
    sales.QueryAsync(item, stop)
);
await app.RunAsync();
