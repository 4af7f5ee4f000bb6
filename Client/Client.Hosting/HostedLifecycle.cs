using Microsoft.Extensions.Hosting;

namespace Wetware.Client.Hosting;

/// <summary>Starts and stops a hosted service as a host does, with the steps of an <see cref="IHostedLifecycleService"/>.</summary>
internal static class HostedLifecycle
{
    public static async Task StartAsync(IHostedService service, CancellationToken cancellationToken)
    {
        var steps = service as IHostedLifecycleService;
        await (steps?.StartingAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        await service.StartAsync(cancellationToken).ConfigureAwait(false);
        await (steps?.StartedAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>Runs each step even if an earlier one fails, and throws the first failure.</summary>
    public static async Task StopAsync(IHostedService service, CancellationToken cancellationToken)
    {
        Func<CancellationToken, Task>[] steps = service is IHostedLifecycleService all
            ? [all.StoppingAsync, all.StopAsync, all.StoppedAsync]
            : [service.StopAsync];
        var ended = new List<Task>();
        foreach (var step in steps)
        {
            ended.Add(RunAsync(step));
            await ended[^1].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(ended).ConfigureAwait(false);

        async Task RunAsync(Func<CancellationToken, Task> step) => await step(cancellationToken).ConfigureAwait(false);
    }
}
