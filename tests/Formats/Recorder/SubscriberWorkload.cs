using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Host;

namespace Wetware.Formats;

/// <summary>Stores what only an application's builder declares: a queue with two subscribers, and an event that both still hold.</summary>
internal static class SubscriberWorkload
{
    public static async Task WriteAsync(WetwareNode node, string identityFile, string prefix, CancellationToken limit)
    {
        await node.Session.Members.Forced.SetPolicyAsync("[anyone]\nqueues = true\n", limit);
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration["Wetware:Join:0"] = $"{node.Addresses[0]}";
        builder
            .AddWetwareClient(options => options with { IdentityFile = identityFile })
            .AddQueue<string>($"{prefix}/events")
            .AddSubscriber("mail", static _ => { })
            .AddSubscriber("billing", static _ => { });
        using var host = builder.Build();
        await host.StartAsync(limit);
        await host.Services.GetRequiredService<IMessageQueue<string>>().PublishAsync("placed", default, limit);
        await host.StopAsync(limit);
    }
}
