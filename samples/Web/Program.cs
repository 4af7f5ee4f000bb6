using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Wetware.Client;
using Wetware.Host.Hosting;
using Wetware.Samples.Web;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddWetware(builder.Configuration.GetSection("Wetware"));
builder.Services.AddHostedService<OrderWorker>();

var app = builder.Build();
app.MapHealthChecks("/ready", new() { ResultStatusCodes = { [HealthStatus.Degraded] = 503 } });
app.MapPost("/orders/{item}", async (string item, WetwareSession session, CancellationToken stop) =>
{
    var orders = await session.Queues.OpenAsync("orders", cancellationToken: stop);
    await orders.PublishAsync(Encoding.UTF8.GetBytes(item), cancellationToken: stop);
    return Results.Accepted();
});
await app.RunAsync();
