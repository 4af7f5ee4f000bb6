using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Wetware.AspNetCore;
using Wetware.Client;
using Wetware.Core;

// An application with a node, which exports its metrics as docs/reference/telemetry.md says.
var builder = WebApplication.CreateBuilder(args);
var pushes = builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is not null;
builder.AddWetware();
builder
    .Services.AddOpenTelemetry()
    .ConfigureResource(resource => resource.AddService(builder.Configuration["OTEL_SERVICE_NAME"]!))
    .WithMetrics(metrics => (pushes ? metrics.AddOtlpExporter() : metrics.AddPrometheusExporter()).AddMeter(WetwareTelemetry.Name));

var app = builder.Build();
app.MapWetware(new() { Dashboard = true, Probes = true });
if (!pushes)
{
    app.MapPrometheusScrapingEndpoint();
}

await app.RunAsync();
