using System.Threading.Channels;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Passes a machine's snapshot, while it is being written, to a load on another thread. Only the writing thread may call it.
/// </summary>
internal sealed class SnapshotPipe : IDisposable
{
    private readonly Channel<byte[]> _chunks = Channel.CreateBounded<byte[]>(Limits.VerifierBufferBytes / Limits.ChunkBytes);
    private readonly Task<Exception?> _loading;
    private readonly CancellationToken _stop;
    private long _bytesLeft;
    private bool _hasTimedOut;

    /// <param name="load">Reads the snapshot, and throws if it finds a fault.</param>
    /// <param name="bytesMax">The size at which the verification is given up.</param>
    /// <param name="stop">Ends the waits of the writer.</param>
    public SnapshotPipe(Action<Stream> load, long bytesMax, CancellationToken stop)
    {
        _bytesLeft = bytesMax;
        _stop = stop;
        _loading = Task.Factory.StartNew(Load, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Exception? Load()
        {
            try
            {
                using var input = new Input(_chunks.Reader);
                load(input);
                return null;
            }
            catch (Exception failure)
            {
                return failure;
            }
        }
    }

    /// <summary>Whether the snapshot was too large, so that nothing is known about it.</summary>
    public bool HasGivenUp => _bytesLeft < 0;

    public void Add(ReadOnlySpan<byte> chunk)
    {
        _bytesLeft -= chunk.Length;
        if (HasGivenUp)
        {
            Dispose();
        }
        else if (!chunk.IsEmpty && !_loading.IsCompleted && !_hasTimedOut)
        {
            Wait(_chunks.Writer.WriteAsync(chunk.ToArray(), _stop).AsTask());
        }
    }

    /// <summary>
    /// Waits for the end of the load. Returns why it has failed; null if it has succeeded, or if the snapshot was too large to be verified.
    /// </summary>
    public Exception? Finish()
    {
        if (HasGivenUp)
        {
            return null;
        }

        _chunks.Writer.TryComplete();
        Wait(_loading);
        return _hasTimedOut ? new TimeoutException("Load does not return") : _loading.Result;
    }

    public void Dispose() => _chunks.Writer.TryComplete(new OperationCanceledException());

    private void Wait(Task step) =>
        _hasTimedOut = _hasTimedOut || Task.WaitAny([step, _loading], (int)Limits.VerifierTimeout.TotalMilliseconds, _stop) < 0;

    private sealed class Input(ChannelReader<byte[]> chunks) : ChunkedStream
    {
        protected override ReadOnlyMemory<byte> NextChunk() =>
            chunks.WaitToReadAsync().AsTask().GetAwaiter().GetResult() && chunks.TryRead(out var chunk) ? chunk : default;
    }
}
