using System.Buffers;
using Wetware.Core.Files;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Wraps a pipe or a terminal, whose reads the system cannot cancel. On cancellation, the pending read is abandoned, and ends with the
/// process.
/// </summary>
internal sealed class InterruptibleInput(Stream input) : SequentialStream(FileAccess.Read)
{
    public override int Read(Span<byte> buffer)
    {
        using var blocking = Interruption.Blocking();
        return input.Read(buffer);
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Read into a private buffer: an abandoned read must not write into a buffer that the caller has returned to a pool.
        var own = ArrayPool<byte>.Shared.Rent(buffer.Length);
        var count = await input
            .ReadAsync(own.AsMemory(0, buffer.Length), cancellationToken)
            .AsTask()
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        own.AsSpan(0, count).CopyTo(buffer.Span);
        ArrayPool<byte>.Shared.Return(own);
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            input.Dispose();
        }

        base.Dispose(disposing);
    }
}
