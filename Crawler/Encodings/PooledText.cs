using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Crawler.Encodings;

/// <summary>A decoded page in borrowed memory. As a string, each page would leave twice its size as garbage.</summary>
internal readonly ref struct PooledText(int charactersMax)
{
    private readonly byte[] _memory = ByteArrays.Rent(charactersMax * sizeof(char));

    public Span<char> Room => MemoryMarshal.Cast<byte, char>(_memory.AsSpan());

    public void Dispose() => ByteArrays.Return(_memory);
}
