using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>Where a payload is stored, in eight bytes. The default value is that of the empty payload.</summary>
internal readonly struct PayloadLocation
{
    private const int LengthBits = 24;
    private const int StartBits = 17;
    private const ulong HeadersBit = 1UL << 63;

    private readonly ulong _packed;

    /// <param name="chunk">The number of the chunk.</param>
    /// <param name="start">The position of the record in the chunk, a multiple of <see cref="PayloadRecord.Alignment"/>.</param>
    /// <param name="length">Bytes of the payload, at least one.</param>
    /// <param name="hasHeaders">Whether the payload starts with the headers of its message.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public PayloadLocation(int chunk, int start, int length, bool hasHeaders)
    {
        var unit = (uint)start / PayloadRecord.Alignment;
        Invariant.Check(length is > 0 and < 1 << LengthBits && unit < 1 << StartBits && chunk < Limits.PayloadChunksMax);
        _packed = ((ulong)(uint)chunk << (StartBits + LengthBits)) | ((ulong)unit << LengthBits) | (uint)length;
        _packed |= hasHeaders ? HeadersBit : 0;
    }

    public int Chunk => (int)((_packed & ~HeadersBit) >> (StartBits + LengthBits));

    /// <summary>Whether the payload starts with the headers of its message.</summary>
    public bool HasHeaders => (_packed & HeadersBit) != 0;

    public int Start => (int)((_packed >> LengthBits) & ((1 << StartBits) - 1)) * PayloadRecord.Alignment;

    /// <summary>Whether this payload's record is at the given position of the given chunk.</summary>
    public bool IsAt(int chunk, int start) => Length > 0 && Chunk == chunk && Start == start;

    public int Length => (int)_packed & ((1 << LengthBits) - 1);
}
