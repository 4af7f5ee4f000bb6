using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>The end of a program's output, for those who watch it. Safe for concurrent use.</summary>
internal sealed class OutputTail
{
    /// <summary>Bytes that are kept: about a dozen lines. Older ones are dropped.</summary>
    private const int BytesMax = 1024;

    private readonly Lock _lock = new();
    private byte[]? _ring;
    private long _written;

    public void Add(ReadOnlySpan<byte> output)
    {
        var last = output[Math.Max(0, output.Length - BytesMax)..];
        lock (_lock)
        {
            _ring ??= new byte[BytesMax];
            var at = (int)(_written % BytesMax);
            var first = Math.Min(last.Length, BytesMax - at);
            last[..first].CopyTo(_ring.AsSpan(at));
            last[first..].CopyTo(_ring);
            _written += last.Length;
        }
    }

    public byte[] Read()
    {
        lock (_lock)
        {
            Invariant.Check(_written == 0 || _ring is not null);
            var at = (int)(_written % BytesMax);
            return [.. _written < BytesMax ? [] : _ring.AsSpan(at), .. _ring.AsSpan(0, at)];
        }
    }
}
