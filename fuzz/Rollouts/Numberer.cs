using Microsoft.Extensions.Hosting;
using Wetware.Client;

namespace Wetware.Fuzz.Rollouts;

/// <summary>A singleton that publishes consecutive numbers. Only its lock keeps two copies from publishing the same one.</summary>
internal sealed class Numberer(WetwareSession session, LockHandle held) : BackgroundService
{
    public const string Name = "numbers";

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var queue = await session.Queues.OpenAsync(Name, default, stoppingToken);
        var last = await session.Keys.GetAsync(Name, stoppingToken) is { } stored ? BitConverter.ToInt64(stored.Value.Span) : 0;
        while (true)
        {
            var next = BitConverter.GetBytes(++last);
            await session.Queues.Transaction().ExpectLock(held).Put(Name, next).Publish(queue, next).CommitAsync(stoppingToken);
            await Task.Delay(250, stoppingToken);
        }
    }
}
