using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Host.Hosting;
using Wetware.Samples.Web;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddWetware(builder.Configuration.GetSection("Wetware"));
builder.Services.AddQueueConsumer<OrderWorker>("orders", new() { Handling = new() { Concurrency = 16 } });

var app = builder.Build();
app.MapHealthChecks("/ready");
MessageQueue? orders = null;
app.MapPost("/orders/{item}", async (string item, WetwareSession session, CancellationToken stop) =>
{
    orders ??= await session.Queues.OpenAsync("orders", cancellationToken: stop);
    await orders.PublishAsync(Encoding.UTF8.GetBytes(item), cancellationToken: stop);
    return Results.Accepted();
});
await app.RunAsync();
