using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Wetware.Bench.Service.App;
using Wetware.Client;
using Wetware.Host;

// One copy of the README's service, on Wetware or on the queue that --rival names. It ends with its standard input.
var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning).AddConsole(static console => console.LogToStandardErrorThreshold = LogLevel.Trace);
IRivalQueue? rival = builder.Configuration["rival"] switch
{
    null => null,
    "channel" => new ChannelQueue(),
    "rabbitmq" => await RabbitQueue.ConnectAsync(builder.Configuration["server"]!),
    "valkey" => await ValkeyQueue.ConnectAsync(builder.Configuration["server"]!),
    var other => throw new ArgumentException($"there is no rival '{other}'", nameof(args)),
};
if (rival is null)
{
    builder
        .AddWetwareRuntime()
        .AddQueue<Order>("orders", new() { AttemptsMax = 25, DeadLetters = "failed-orders" })
        .AddHandler<OrderWorker>(new() { Concurrency = 16, RetryDelay = TimeSpan.FromSeconds(2) })
        .AddRecurring("morning-tea", "0 8 * * MON-FRI", new("tea"));
}

var app = builder.Build();
if (rival is null)
{
    app.MapPost("/orders/{item}", async (string item, IMessageQueue<Order> orders, CancellationToken stop) =>
    {
        await orders.PublishAsync(new(item), cancellationToken: stop);
        return Results.Accepted();
    });
    app.MapGet("/ready", () => app.Services.GetRequiredService<WetwareRuntime>().Groups is [{ IsReady: true, Voters.Length: 3 }]);
}
else
{
    app.MapPost("/orders/{item}", async (string item, CancellationToken stop) =>
    {
        await rival.PublishAsync(new(item), stop);
        return Results.Accepted();
    });
    app.MapGet("/ready", static () => true);
    app.MapPost("/prefetch/{count}", (ushort count) => rival.SetPrefetchAsync(count));
}

app.MapGet("/client", () => rival?.Client ?? "");
app.MapGet("/handled", static () => OrderWorker.Handled);
app.MapPost("/sample/{every}", static (int every) => OrderWorker.SampledEvery = every);
app.MapGet("/latencies", OrderWorker.TakeLatencies);
await app.StartAsync();
var input = Task.Factory.StartNew(Console.In.ReadToEnd, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
await await Task.WhenAny(input, rival?.RunAsync() ?? input);
