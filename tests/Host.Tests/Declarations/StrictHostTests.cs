using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Wetware.Client;

namespace Wetware.Host.Tests.Declarations;

/// <summary>An endpoint that asks for one of two queues of the same type, without its name, is a likely mistake.</summary>
[Medium]
public sealed class StrictHostTests
{
    private const string Problem = "the queues 'in', 'out' have the same type";

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_host_starts_unless_it_is_strict_and_has_the_mistake(bool isStrict, bool hasMistake)
    {
        await using var copies = new Copies();
        await using var web = await BuildAsync(copies, isStrict, hasMistake);

        await web.StartAsync(Copies.Stop);

        await Copies.UntilAsync(web, hasMistake ? HealthStatus.Degraded : HealthStatus.Healthy, hasMistake ? Problem : "");
    }

    [Fact]
    public async Task A_strict_host_with_the_mistake_does_not_start()
    {
        await using var copies = new Copies();
        await using var web = await BuildAsync(copies, isStrict: true, hasMistake: true);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => web.StartAsync(Copies.Stop));

        Assert.StartsWith($"an endpoint cannot get its parameter 'queue': {Problem}", failure.Message, StringComparison.Ordinal);
    }

    private static async Task<WebApplication> BuildAsync(Copies copies, bool isStrict, bool hasMistake)
    {
        await copies.StartReadyAsync();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting();
        builder.Configuration.AddInMemoryCollection([
            new("Wetware:Join", $"{copies.Node.Addresses[0]}"),
            new("Wetware:Strict", $"{isStrict}"),
        ]);
        var wetware = builder.AddWetwareClient();
        wetware.AddQueue<Parcel>("in");
        wetware.AddQueue<Parcel>("out");
        var web = builder.Build();
        if (hasMistake)
        {
            web.MapGet("/", static (IMessageQueue<Parcel> queue) => $"{queue}");
        }
        else
        {
            web.MapGet("/", static ([FromKeyedServices("in")] IMessageQueue<Parcel> queue) => $"{queue}");
        }

        return web;
    }
}
