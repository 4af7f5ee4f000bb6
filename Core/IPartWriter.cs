using System.Buffers;
using System.ComponentModel;

namespace Wetware.Core;

/// <summary>Stores bytes, of which parts can have files of their own. Later writers refer to a part instead of writing it again.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IPartWriter : IBufferWriter<byte>
{
    /// <summary>Appends a part without copying it.</summary>
    /// <returns>False if the part is stored in another place. Then nothing was appended.</returns>
    bool TryRefer(IStoredBytes part);

    /// <summary>Appends bytes as a new part.</summary>
    /// <returns>The part, which stays until the caller disposes of it.</returns>
    IStoredBytes WritePart(ReadOnlySpan<byte> bytes);
}
