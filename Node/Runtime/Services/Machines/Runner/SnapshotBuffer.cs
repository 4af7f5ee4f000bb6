using System.Collections.Concurrent;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Keeps a machine's snapshot while it is written, and then loads it on another thread. So the load, which takes longer than the save,
/// never holds up the machine. Only the writing thread may call it.
/// </summary>
/// <remarks>The load frees each chunk that it has read, so the buffer needs no more memory than the loaded state will.</remarks>
/// <param name="bytesMax">The size at which the verification is given up.</param>
internal sealed class SnapshotBuffer(long bytesMax)
{
    private readonly ConcurrentQueue<byte[]> _chunks = new();
    private long _bytesLeft = bytesMax;

    /// <summary>Whether the snapshot was too large, so that nothing is known about it.</summary>
    public bool HasGivenUp => _bytesLeft < 0;

    public void Add(ReadOnlySpan<byte> chunk)
    {
        _bytesLeft -= chunk.Length;
        if (HasGivenUp)
        {
            _chunks.Clear();
        }
        else if (!chunk.IsEmpty)
        {
            _chunks.Enqueue(chunk.ToArray());
        }
    }

    /// <summary>Returns why the load has failed; null if it has succeeded, or if the snapshot was too large to be verified.</summary>
    /// <param name="load">Reads the snapshot, and throws if it finds a fault.</param>
    /// <param name="stop">Ends the wait for it.</param>
    public Exception? Load(Action<Stream> load, CancellationToken stop)
    {
        if (HasGivenUp)
        {
            return null;
        }

        var left = _chunks.Count;
        var loading = Task.Factory.StartNew(Read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        while (!loading.Wait(Limits.VerifierTimeout, stop))
        {
            if (_chunks.Count == left)
            {
                _chunks.Clear();
                return new TimeoutException("Load does not return");
            }

            left = _chunks.Count;
        }

        return loading.Result;

        Exception? Read()
        {
            try
            {
                using var input = new Input(_chunks, stop);
                load(input);
                return null;
            }
            catch (Exception failure)
            {
                return failure;
            }
        }
    }

    private sealed class Input(ConcurrentQueue<byte[]> chunks, CancellationToken stop) : ChunkedStream
    {
        protected override ReadOnlyMemory<byte> NextChunk()
        {
            stop.ThrowIfCancellationRequested();
            return chunks.TryDequeue(out var chunk) ? chunk : default;
        }
    }
}
