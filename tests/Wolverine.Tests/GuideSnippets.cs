using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wolverine;

namespace Wetware.Wolverine.Tests;

/// <summary>The code of docs/guides/wolverine.md.</summary>
internal static class GuideSnippets
{
    public static void Setup(HostApplicationBuilder builder)
    {
        builder.AddWetware();
        builder.UseWolverine(options =>
        {
            options.PublishMessage<OrderPlaced>().ToWetwareQueue("orders");
            options.ListenToWetwareQueue("orders");
        });
    }

    public static void Topics(WolverineOptions options)
    {
        options.PublishMessage<OrderPlaced>().ToWetwareTopic("placed");
        options.ListenToWetwareQueue("billing").SubscribeTo("placed");
        options.ListenToWetwareQueue("shipping").SubscribeTo("placed");
    }

    private sealed record OrderPlaced(Guid OrderId);
}
