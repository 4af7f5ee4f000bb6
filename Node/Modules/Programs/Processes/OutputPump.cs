using System.Buffers;
using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Sends the output of a program in the background. What the program writes while one batch is in flight becomes the next batch, so small
/// writes share a call without being delayed. Both output streams share a pump, which keeps their order. Only one thread may write.
/// </summary>
internal sealed class OutputPump
{
    private readonly Lock _lock = new();
    private ArrayBufferWriter<byte> _filling = new();
    private ArrayBufferWriter<byte> _sending = new();

    // The destination of the batch that is being filled. Invariant: null exactly if that batch is empty.
    private IDestination? _destination;
    private TaskCompletionSource? _room;
    private bool _isRunning;

    public interface IDestination
    {
        /// <summary>Sends a batch. Never fails.</summary>
        ValueTask SendAsync(ReadOnlyMemory<byte> batch);
    }

    /// <summary>Completes when everything written so far has been sent.</summary>
    public Task Drained { get; private set; } = Task.CompletedTask;

    /// <summary>Buffers the bytes. If there is no room, returns false and a task after which to try again.</summary>
    public bool TryWrite(IDestination destination, ReadOnlySpan<byte> bytes, out Task room)
    {
        lock (_lock)
        {
            if (_destination is not null && (_destination != destination || _filling.WrittenCount >= Limits.OutputBytesMax))
            {
                Invariant.Check(_isRunning);
                room = (_room ??= new TaskCompletionSource()).Task;
                return false;
            }

            _destination = destination;
            _filling.Write(bytes);
            if (!_isRunning)
            {
                (_isRunning, Drained) = (true, Task.Run(RunAsync));
            }

            room = Task.CompletedTask;
            return true;
        }
    }

    private async Task RunAsync()
    {
        while (Take() is ({ } destination, var room))
        {
            room?.SetResult();
            await destination.SendAsync(_sending.WrittenMemory).ConfigureAwait(false);
            _sending.ResetWrittenCount();
        }
    }

    private (IDestination?, TaskCompletionSource?) Take()
    {
        lock (_lock)
        {
            Invariant.Check(_sending.WrittenCount == 0 && (_room is null || _destination is not null));
            var taken = (_destination, _room);
            (_filling, _sending, _isRunning, _destination, _room) = (_sending, _filling, _destination is not null, null, null);
            return taken;
        }
    }
}
