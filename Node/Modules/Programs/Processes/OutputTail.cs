using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>The last bytes of a program's output, for users who inspect it. Safe for concurrent use.</summary>
/// <param name="bytesMax">Bytes that are kept: by default, about a dozen lines. Older ones are dropped.</param>
internal sealed class OutputTail(int bytesMax = 1024)
{
    private readonly Lock _lock = new();
    private byte[]? _ring;
    private long _written;

    public void Add(ReadOnlySpan<byte> output)
    {
        var last = output[Math.Max(0, output.Length - bytesMax)..];
        lock (_lock)
        {
            _ring ??= new byte[bytesMax];
            var at = (int)(_written % bytesMax);
            var first = Math.Min(last.Length, bytesMax - at);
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
            var at = (int)(_written % bytesMax);
            return [.. _written < bytesMax ? [] : _ring.AsSpan(at), .. _ring.AsSpan(0, at)];
        }
    }
}
