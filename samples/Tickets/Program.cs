using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Wetware.Client;
using Wetware.Samples.Tickets;

var builder = WebApplication.CreateBuilder(args);
var version = builder.Configuration.GetValue("TicketVersion", 1);
builder.AddWetware().AddMachine<TicketCounter>("tickets", machine => machine with { Version = version, HoldUpgrade = true });

var app = builder.Build();
app.MapHealthChecks("/ready");
app.MapPost("/tickets", async (WetwareSession session, CancellationToken stop) =>
{
    var ticket = await session.Machines.Get("tickets").ExecuteAsync("take"u8, stop);
    return Encoding.UTF8.GetString(ticket) + "\n";
});
await app.RunAsync();
