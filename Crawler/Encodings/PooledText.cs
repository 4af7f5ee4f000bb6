using System.Runtime.InteropServices;

namespace Wetware.Crawler.Encodings;

/// <summary>A decoded page in pooled memory. Decoding each page into a string would allocate twice the page's size.</summary>
internal readonly ref struct PooledText(int charactersMax)
{
    private readonly byte[] _memory = PageBuffers.Rent(charactersMax * sizeof(char));

    public Span<char> Room => MemoryMarshal.Cast<byte, char>(_memory.AsSpan());

    public void Dispose() => PageBuffers.Return(_memory);
}
