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
app.MapPost("/orders/{item}", async (string item, IQueueClient queues, CancellationToken stop) =>
{
    var orders = await queues.OpenAsync("orders", cancellationToken: stop);
    await orders.PublishPooledAsync(Encoding.UTF8.GetBytes(item), cancellationToken: stop);
    return Results.Accepted();
});
await app.RunAsync();
