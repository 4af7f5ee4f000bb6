using System.Buffers;
using System.ComponentModel;

namespace Wetware.Core;

/// <summary>
/// A writer that can store some ranges of its output (parts) as separate files. A later writer can refer to such a file instead of writing
/// it again.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPartWriter : IBufferWriter<byte>
{
    /// <summary>Appends a part without copying it.</summary>
    /// <returns>False if the part belongs to another store. Then nothing was appended.</returns>
    bool TryRefer(IStoredBytes part);

    /// <summary>Appends bytes as a new part.</summary>
    /// <returns>The part, which stays until the caller disposes of it.</returns>
    IStoredBytes WritePart(ReadOnlySpan<byte> bytes);
}
