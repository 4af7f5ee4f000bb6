using System.Buffers;

namespace Wetware.Core;

/// <summary>
/// A writer that can store some ranges of its output (parts) as separate files. A later writer can refer to such a file instead of writing
/// it again.
/// </summary>
internal interface IPartWriter : IBufferWriter<byte>
{
    /// <summary>Appends a reference to a part that is already stored, without copying its bytes.</summary>
    /// <returns>False if the part was stored somewhere that this writer cannot refer to. Then nothing was appended.</returns>
    bool TryRefer(IStoredBytes part);

    /// <summary>Appends bytes as a new part.</summary>
    /// <returns>The stored part, which remains valid until the caller disposes of it.</returns>
    IStoredBytes WritePart(ReadOnlySpan<byte> bytes);
}
