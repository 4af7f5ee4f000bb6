namespace Wetware.Core;

/// <summary>Stored bytes that do not change, such as a file. Safe for concurrent use.</summary>
internal interface IStoredBytes : IDisposable
{
    /// <summary>The number of bytes.</summary>
    long Length { get; }

    /// <summary>Whether any earlier read has found the bytes damaged or missing.</summary>
    bool IsDamaged => false;

    /// <summary>The order in which the files of a store were written. Files with close numbers may share their space on the disk.</summary>
    internal ulong Sequence => 0;

    /// <summary>Reads exactly as many bytes as <paramref name="destination"/> has room for.</summary>
    /// <exception cref="IOException">They cannot be read, or are damaged.</exception>
    void Read(long position, Span<byte> destination);

    /// <summary>
    /// Reads like <see cref="Read"/>, but only if that needs no disk access. Returns whether it has filled the destination.
    /// </summary>
    bool TryReadCached(long position, Span<byte> destination) => false;

    /// <summary>Reads like <see cref="Read"/>, but compares no checksum. For a caller that can verify a range by itself.</summary>
    /// <returns>False if the bytes are missing, or their sector is unreadable. Then the destination's content is undefined.</returns>
    /// <exception cref="IOException">The read has failed for a reason that says nothing about the bytes, such as a permission.</exception>
    bool TryReadUnverified(long position, Span<byte> destination)
    {
        Read(position, destination);
        return true;
    }

    /// <summary>
    /// Opens the part (a range that an <see cref="IPartWriter"/> has stored as a separate file) that starts at a position.
    /// </summary>
    /// <returns>The part, which remains valid until the caller disposes of it; null if no part starts there.</returns>
    IStoredBytes? OpenPart(long position) => null;
}
