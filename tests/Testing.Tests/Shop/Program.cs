using Wetware.Client;

var builder = WebApplication.CreateBuilder();
if (Environment.MachineName != "kiosk")
{
    builder.AddWetware();
}

builder.Services.AddControllers();
var app = builder.Build();
app.UseStaticFiles();
app.MapControllers();
await app.RunAsync();
