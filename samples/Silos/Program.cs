using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Orleans;
using Wetware.Samples.Silos;

var builder = WebApplication.CreateBuilder(args);
builder.AddWetwareRuntime();
builder.UseOrleans(silo =>
{
    silo.UseWetware();
    silo.Configure<ReminderOptions>(reminders => reminders.MinimumReminderPeriod = TimeSpan.FromSeconds(1));
    silo.ConfigureEndpoints(IPAddress.Loopback, builder.Configuration.GetValue("SiloPort", 11111), gatewayPort: 0);
});

var app = builder.Build();
app.MapHealthChecks("/ready");
app.MapGet("/counters/{name}", (IGrainFactory grains, string name) => grains.GetGrain<ICounter>(name).GetAsync());
app.MapPost("/counters/{name}", (IGrainFactory grains, string name) => grains.GetGrain<ICounter>(name).IncrementAsync());
app.MapPost("/counters/{name}/every/{seconds}", (IGrainFactory grains, string name, int seconds) =>
    grains.GetGrain<ICounter>(name).RepeatAsync(TimeSpan.FromSeconds(seconds))
);
await app.RunAsync();
