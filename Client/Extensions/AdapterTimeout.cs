using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Extensions;

/// <summary>
/// Gives the calls of an adapter, such as the cache, a timeout that is much shorter than the client's own. Safe for concurrent use.
/// </summary>
/// <param name="keys">The client of the replicated keys in which the adapter stores its data.</param>
/// <param name="timeout">The longest time that one call may take.</param>
/// <param name="option">The name of the option that sets the timeout, for error messages.</param>
internal sealed class AdapterTimeout(KeyClient keys, TimeSpan timeout, string option)
{
    private readonly TimeSpan _timeout =
        timeout > TimeSpan.Zero && timeout <= TimeSpan.FromHours(1)
            ? timeout
            : throw new WetwareOptionsException($"{option} must be positive, and at most 1 hour");

    public Task<T> ReadAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken stop) =>
        ReadAsync(read, static (call, limit) => new ValueTask<T>(call(limit)), stop).AsTask();

    public ValueTask<T> ReadAsync<TState, T>(TState state, Func<TState, CancellationToken, ValueTask<T>> read, CancellationToken stop) =>
        RunAsync(state, read, FailureReason.Unavailable, stop);

    public Task<T> WriteAsync<T>(Func<CancellationToken, Task<T>> write, CancellationToken stop) =>
        RunAsync(write, static (call, limit) => new ValueTask<T>(call(limit)), FailureReason.OutcomeUnknown, stop).AsTask();

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<T> RunAsync<TState, T>(
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> call,
        FailureReason reason,
        CancellationToken stop
    )
    {
        var limit = _timeout + (keys.Owner?.UntilFounding ?? default);
        using var deadline = new Deadline(limit, stop);
        try
        {
            return await call(state, deadline.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (deadline.IsOver)
        {
            stop.ThrowIfCancellationRequested();
            throw new WetwareException(
                reason,
                $"no quorum has answered within {limit.TotalSeconds:0.###} s ({option})",
                late.InnerException
            );
        }
    }
}
