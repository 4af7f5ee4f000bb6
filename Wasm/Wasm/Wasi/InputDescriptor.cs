using System.Diagnostics.CodeAnalysis;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// Standard input. If the guest made it non-blocking, a read does not wait, and the guest waits in poll_oneoff. A poll must read ahead to
/// detect input. The next read returns that input. Stopping the guest ends a wait for the stream, even if the stream's read cannot be
/// cancelled, unless <c>blocks</c> selects blocking reads.
/// </summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "The stream may still use the token when the descriptor is closed. The source has no timer and needs no disposal."
)]
internal sealed class InputDescriptor(Stream stream, bool blocks) : Descriptor
{
    // The buffer starts small, so that a waiting guest costs little, and doubles whenever a read has filled it completely.
    private const int BufferBytesMin = 1 << 10;
    private const int BufferBytesMax = 256 << 10;

    private readonly CancellationTokenSource _closing = new();
    private byte[] _buffer = [];
    private int _taken;
    private int _filled;

    // The stream's read in progress, or its result that has not been taken. Invariant: while there is one, the stream owns the buffer.
    private Task<int>? _reading;

    public override event Action? Changed;

    public override FileType Type => FileType.CharacterDevice;

    public override bool CanRead => _taken < _filled || _reading is { IsCompleted: true };

    public override void Prepare()
    {
        if (_taken == _filled)
        {
            Begin();
        }
    }

    public override Errno Read(Span<byte> destination, CancellationToken stopping, out int count)
    {
        count = 0;
        if (_taken == _filled && blocks && _reading is null && (Flags & NonBlocking) == 0)
        {
            Grow();
            (_taken, _filled) = (0, stream.Read(_buffer));
        }
        else if (_taken == _filled)
        {
            Begin();
            if (!_reading!.IsCompleted && (Flags & NonBlocking) != 0)
            {
                return Errno.Again;
            }

            Finish(stopping);
        }

        // No read of the stream may be in progress here, because the stream would own the buffer.
        Core.Invariant.Check(_reading is null && _taken <= _filled && _filled <= _buffer.Length);
        count = Math.Min(destination.Length, _filled - _taken);
        _buffer.AsSpan(_taken, count).CopyTo(destination);
        _taken += count;
        return Errno.Success;
    }

    public override void Close() => _closing.Cancel();

    private void Begin()
    {
        if (_reading is not null)
        {
            return;
        }

        Grow();
        _reading = stream.ReadAsync(_buffer, _closing.Token).AsTask();
        if (!_reading.IsCompleted)
        {
            _ = _reading.ContinueWith(
                static (_, self) => ((InputDescriptor)self!).Changed?.Invoke(),
                this,
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default
            );
        }
    }

    private void Grow()
    {
        Core.Invariant.Check(_taken == _filled);
        if (_filled == _buffer.Length && _filled < BufferBytesMax)
        {
            _buffer = new byte[Math.Max(2 * _filled, BufferBytesMin)];
        }
    }

    private void Finish(CancellationToken stopping)
    {
        // If the guest is stopped, the read continues and keeps the buffer.
        var reading = _reading!.WaitAsync(stopping);
        try
        {
            (_taken, _filled) = (0, reading.GetAwaiter().GetResult());
        }
        finally
        {
            if (_reading.IsCompleted)
            {
                _reading = null;
            }
        }
    }
}
