using System.IO.Pipelines;
using Wetware.Core;

namespace Wetware.Raft.Driver.Links;

/// <summary>The life of one connection, from before its handshake. The first reason for closing it wins. Safe for concurrent use.</summary>
/// <param name="peer">The other end, for messages.</param>
internal sealed class Connection(string peer) : IDisposable
{
    private readonly CancellationTokenSource _closed = new();
    private Exception? _reason;
    private int _silentTicks;

    public CancellationToken Closed => _closed.Token;

    /// <summary>Why the connection was closed; null while it is open.</summary>
    public Exception? Reason => Volatile.Read(ref _reason);

    /// <summary>Completes both directions of a pipe, and disposes it.</summary>
    public static async Task ReleaseAsync(IDuplexPipe pipe, Exception reason)
    {
        try
        {
            await pipe.Input.CompleteAsync(reason).ConfigureAwait(false);
            await pipe.Output.CompleteAsync(reason).ConfigureAwait(false);
        }
        finally
        {
            if (pipe is IAsyncDisposable asynchronous)
            {
                await asynchronous.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                (pipe as IDisposable)?.Dispose();
            }
        }
    }

    /// <summary>The report of a connection that was closed for its peer's fault.</summary>
    public WetwareException Refusal(Exception reason) =>
        new(FailureReason.Invalid, $"closed a connection with {peer}: {reason.Message}", reason);

    /// <summary>Records that bytes have arrived.</summary>
    public void Hear() => Volatile.Write(ref _silentTicks, 0);

    public void Tick()
    {
        if (Interlocked.Increment(ref _silentTicks) == DriverLimits.ConnectionTicks)
        {
            Close(new TimeoutException("it has been silent for too long"));
        }
    }

    /// <summary>Ends the connection's reads and writes. Their continuations run on the thread pool.</summary>
    /// <returns>The first reason.</returns>
    public Exception Close(Exception reason)
    {
        if (Interlocked.CompareExchange(ref _reason, reason, null) is { } first)
        {
            return first;
        }

        _ = _closed.CancelAsync();
        return reason;
    }

    /// <summary>Closes the connection. The token's source has no timer, and stays usable for the cancellation that may be under way.</summary>
    public void Dispose() => Close(new OperationCanceledException("the member has closed the connection"));
}
