using Wetware.Host.Hosting;

var builder = WebApplication.CreateBuilder();
if (Environment.MachineName != "kiosk")
{
    builder.Services.AddWetware(builder.Configuration.GetSection("Wetware"));
}

builder.Services.AddControllers();
var app = builder.Build();
app.UseStaticFiles();
app.MapControllers();
await app.RunAsync();
