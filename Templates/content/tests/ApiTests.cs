using System.Net.Http.Json;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using Wetware.Testing;
using Xunit;

namespace Service.Tests;

public sealed class ApiTests
{
    /// <summary>Runs one copy of Program.cs, whose node has a temporary folder of its own.</summary>
    [Fact]
    public async Task A_posted_order_is_booked()
    {
        var stop = TestContext.Current.CancellationToken;
        await using var factory = new WebApplicationFactory<Program>();
        var app = factory.WithWebHostBuilder(web => web.ConfigureServices(services => services.UseTemporaryNode()));
        using var http = app.CreateClient();

        using var response = await http.PostAsJsonAsync("/orders", new Order("1", "tea", Quantity: 2), stop);
        response.EnsureSuccessStatusCode();

        // If the handler throws, so does this.
        await app.Services.WaitForIdleHandlersAsync(cancellationToken: stop);
        Assert.Equal(2, await http.GetFromJsonAsync<long>("/sales/tea", stop));

        // Alerts tell the copies apart by their instance ids.
        var telemetry = app.Services.GetRequiredService<MeterProvider>().GetResource().Attributes.ToDictionary();
        Assert.Equal(typeof(Order).Assembly.GetName().Name, telemetry["service.name"]);
        Assert.Contains("service.instance.id", telemetry);
    }
}
