using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.WebSockets;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Hosting;

namespace Wetware.Rpc.Tests;

/// <summary>Which web pages can open the WebSocket of <c>MapCapnp</c>.</summary>
public sealed class OriginTests
{
    [Theory]
    [InlineData(null, null, true)]
    [InlineData("http://HOST", null, true)]
    [InlineData("https://HOST", null, true)]
    [InlineData("https://other.example", null, false)]
    [InlineData("http://HOST.other.example", null, false)]
    [InlineData("http://127.0.0.1:1", null, false)]
    [InlineData("null", null, false)]
    [InlineData("https://app.example", "https://app.example", true)]
    [InlineData("https://other.example", "https://app.example", false)]
    [InlineData(null, "https://app.example", true)]
    public async Task Another_site_needs_to_be_listed(string? origin, string? listed, bool isAdmitted)
    {
        var stop = TestContext.Current.CancellationToken;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.Services.AddRoutingCore().AddCapnpServer<BenchServer>();
        if (listed is not null)
        {
            builder.Services.AddWebSockets(options => options.AllowedOrigins.Add(listed));
        }

        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var app = builder.Build();
        app.MapCapnp("/rpc");
        await app.StartAsync(stop);
        var host = new Uri(app.Urls.Single()).Authority;

        using var socket = new ClientWebSocket { Options = { CollectHttpResponseDetails = true, Proxy = null } };
        socket.Options.SetRequestHeader("Origin", origin?.Replace("HOST", host, StringComparison.Ordinal));
        var failure = await Record.ExceptionAsync(() => socket.ConnectAsync(new($"ws://{host}/rpc"), stop));
        Assert.Equal(isAdmitted, failure is null);
        Assert.Equal(isAdmitted ? HttpStatusCode.SwitchingProtocols : HttpStatusCode.Forbidden, socket.HttpStatusCode);
    }
}
