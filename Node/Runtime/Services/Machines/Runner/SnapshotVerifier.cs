using System.Threading.Channels;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Verifies the snapshot of an application's state machine while it is being written, by loading it into a second instance on another
/// thread. Only the writing thread may call it.
/// </summary>
internal sealed class SnapshotVerifier : IDisposable
{
    private readonly Channel<byte[]> _chunks = Channel.CreateBounded<byte[]>(Limits.VerifierBufferBytes / Limits.ChunkBytes);
    private readonly Task<Exception?> _loading;
    private readonly CancellationToken _stop;
    private long _bytesLeft;
    private bool _hasTimedOut;

    /// <param name="registration">The machine.</param>
    /// <param name="running">The instance that is saved.</param>
    /// <param name="digest">The running instance's digest (state hash); null if it has none.</param>
    /// <param name="bytesMax">The size at which the verification is given up.</param>
    /// <param name="loaded">Checks the second instance further, and throws if it finds a fault.</param>
    /// <param name="dispose">Disposes of the second instance.</param>
    /// <param name="stop">Ends the waits of the writer.</param>
    public SnapshotVerifier(
        MachineRegistration registration,
        IReplicatedMachine running,
        ulong? digest,
        long bytesMax,
        Action<MachineCore>? loaded,
        Action<IReplicatedMachine?> dispose,
        CancellationToken stop
    )
    {
        _bytesLeft = bytesMax;
        _stop = stop;
        _loading = Task.Factory.StartNew(Load, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        Exception? Load()
        {
            MachineCore? core = null;
            try
            {
                // Skip the check if the factory returns the running instance, because the load would overwrite the live state.
                core = new MachineCore(registration) is var made && !ReferenceEquals(made.Machine, running) ? made : null;
                if (core is not null)
                {
                    using var input = new Input(_chunks.Reader);
                    _ = RoundTripCheck.Restore(registration, core, input, digest);
                    loaded?.Invoke(core);
                }

                return null;
            }
            catch (Exception failure)
            {
                return failure;
            }
            finally
            {
                dispose(core?.Machine);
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
