using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Host.Tests.Declarations;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Recipes;

public sealed record Export(string Tenant, int Number);

/// <summary>The guide's recipe for a noisy tenant. All times are virtual.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class NoisyTenantTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_with_groups_does_a_quiet_tenant_overtake_the_backlog_of_a_noisy_one(bool hasGroups)
    {
        await using var copies = new Copies();
        List<string> started = [];
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(started);
            wetware.AddQueue<Export>("exports").AddHandler<Exporter>(new() { Concurrency = 16 });
        });
        var exports = host.Services.GetRequiredService<IMessageQueue<Export>>();
        var cancellationToken = Stop;
        foreach (var export in Enumerable.Range(0, 100).Select(static number => new Export("noisy", number)).Append(new("quiet", 0)))
        {
            if (hasGroups)
            {
                await exports.PublishAsync(export, new() { Group = $"{export.Tenant}/{export.Number % 4}" }, cancellationToken);
            }
            else
            {
                await exports.PublishAsync(export, default, cancellationToken);
            }
        }

        await Task.Delay(TimeSpan.FromMinutes(1), Stop);
        Assert.Equal(101, started.Count);
        Assert.Equal(hasGroups ? 4 : 100, started.IndexOf("quiet"));
    }

    private sealed class Exporter(List<string> started) : IMessageHandler<Export>
    {
        public async ValueTask HandleAsync(QueueMessage<Export> message, CancellationToken cancellationToken)
        {
            started.Add(message.Value.Tenant);
            await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
        }
    }
}
