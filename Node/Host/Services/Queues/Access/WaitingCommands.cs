using Wetware.Core;
using Wetware.Host.Loops;
using Wetware.Protocol;

namespace Wetware.Host.Services.Queues.Access;

/// <summary>
/// Lets the commands of one session wait, in their order, while those of all sessions have many bytes in progress. A command that waits is
/// charged to its connection, and ends with it. One in progress is copied for the log and for each member, and outlives its connection.
/// Safe for concurrent use.
/// </summary>
// A semaphore without a wait handle has no resources to release.
#pragma warning disable CA1001
internal sealed class WaitingCommands
#pragma warning restore CA1001
{
    /// <summary>Bytes of a command that costs no more than any call. It does not wait for those of other sessions.</summary>
    private const int SmallBytesMax = 2 << 10;

    private static readonly long s_bytesMax = Heap.Limit(32L << 20, share: 80);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    private static long s_bytes;
    private readonly SemaphoreSlim _first = new(1);

    /// <summary>Sends a command when there is room. Each command in progress ends by its timeout at the latest.</summary>
    public Task<Outcome> SendAsync<T>(int bytes, T state, Func<T, Task<Outcome>> send, CancellationToken stop) =>
        bytes <= SmallBytesMax && _first.CurrentCount > 0 ? send(state) : SendInTurnAsync(bytes, state, send, stop);

    private static bool TryTake(int bytes)
    {
        if (Interlocked.Add(ref s_bytes, bytes) - bytes < s_bytesMax || bytes <= SmallBytesMax)
        {
            return true;
        }

        Interlocked.Add(ref s_bytes, -bytes);
        return false;
    }

    private async Task<Outcome> SendInTurnAsync<T>(int bytes, T state, Func<T, Task<Outcome>> send, CancellationToken stop)
    {
        await _first.WaitAsync(stop).ConfigureAwait(false);
        var (isFirst, taken) = (true, 0);
        try
        {
            while (!TryTake(bytes))
            {
                await Task.Delay(s_pause, stop).ConfigureAwait(false);
            }

            taken = bytes;
            var sending = send(state);
            isFirst = false;
            _first.Release();
            return await sending.ConfigureAwait(false);
        }
        finally
        {
            Invariant.Check(Interlocked.Add(ref s_bytes, -taken) >= 0);
            if (isFirst)
            {
                _first.Release();
            }
        }
    }
}
