using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Core.Threading;

namespace Wetware.Client.Hosting;

/// <summary>Provides the instance of a handler for each call, during one run of a hosted consumer. Safe for concurrent use.</summary>
/// <param name="type">The handler's service.</param>
/// <param name="shared">The instance for all calls; null if each call gets its own, in its own scope.</param>
/// <param name="scopes">Makes the scopes.</param>
/// <param name="health">Learns whether handlers can be created.</param>
/// <param name="run">Cancelled if one cannot.</param>
internal sealed class HandlerSource(
    Type type,
    object? shared,
    IServiceScopeFactory scopes,
    ConsumerHealth health,
    CancellationTokenSource run
)
{
    /// <summary>Calls a handler with a message or a batch.</summary>
    /// <param name="handle">Makes the call.</param>
    /// <param name="release">Returns the work to its queue, if no handler can be created.</param>
    /// <param name="work">The message or batch.</param>
    /// <param name="stop">The handler's token.</param>
    public ValueTask CallAsync<TWork>(
        Func<object, TWork, CancellationToken, ValueTask> handle,
        Func<TWork, Task> release,
        TWork work,
        CancellationToken stop
    ) => shared is null ? CallInScopeAsync(handle, release, work, stop) : handle(shared, work, stop);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask CallInScopeAsync<TWork>(
        Func<object, TWork, CancellationToken, ValueTask> handle,
        Func<TWork, Task> release,
        TWork work,
        CancellationToken stop
    )
    {
        var scope = scopes.CreateAsyncScope();
        try
        {
            object handler;
            try
            {
                handler = scope.ServiceProvider.GetRequiredService(type);
                health.OnHandlerCreated();
            }
            catch (Exception failure)
            {
                // That is not the message's fault. It spends no attempt, and another instance of the application can handle it.
                health.OnHandlerFailed(failure);
                await run.CancelAsync().ConfigureAwait(false);
                await release(work).ConfigureAwait(false);
                throw;
            }

            await handle(handler, work, stop).ConfigureAwait(false);
        }
        finally
        {
            // ConfigureAwait in an 'await using' would box the scope.
            await scope.DisposeAsync().ConfigureAwait(false);
        }
    }
}
