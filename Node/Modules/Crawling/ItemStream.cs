using Wetware.Core;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Collects a program's output up to a limit, and reports when the limit is exceeded. One thread writes it, and it is read after the
/// program has ended.
/// </summary>
internal sealed class ItemStream(int bytesMax) : MemoryStream
{
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private int _count;

    /// <summary>The output. Valid even after this object was disposed.</summary>
    public ReadOnlySpan<byte> Written => GetBuffer().AsSpan(0, _count);

    /// <summary>Completes when the output exceeds the limit.</summary>
    public Task Full => _full.Task;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Write(ReadOnlySpan<byte> buffer) => Write(buffer.ToArray(), 0, buffer.Length);

    public override void Write(byte[] buffer, int offset, int count)
    {
        if (_count + count > bytesMax)
        {
            _full.TrySetResult();
            return;
        }

        base.Write(buffer, offset, count);
        _count += count;
        Invariant.Check(_count == Length && _count <= bytesMax);
    }
}
