using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Queue.Keys;

/// <summary>
/// A view of one key and its record in a leaf of the key tree, or an empty view if there is no such key. Valid until the next key is
/// searched or changed.
/// </summary>
/// <param name="bytes">The rest of the leaf from this key's record on; empty for none.</param>
internal readonly ref struct KeyEntry(ReadOnlySpan<byte> bytes)
{
    /// <summary>
    /// The bytes that each key counts towards quotas besides its name and value. The number is fixed, so that a change in the layout of
    /// leaves does not change quotas.
    /// </summary>
    public const int OverheadBytes = 42;

    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public static int RecordBytes => Unsafe.SizeOf<KeyRecord>();

    public bool Exists => !_bytes.IsEmpty;

    /// <summary>The revision of the last change; 0 if there is no key.</summary>
    public ulong Revision => Exists ? Record.Revision : 0;

    public ref readonly KeyRecord Record => ref MemoryMarshal.AsRef<KeyRecord>(_bytes);

    public ReadOnlySpan<byte> Key => _bytes.Slice(RecordBytes, Record.KeyLength);

    /// <summary>The value if it is stored inline in the leaf; empty for a large value, which is stored elsewhere.</summary>
    public ReadOnlySpan<byte> Small => _bytes.Slice(RecordBytes + Record.KeyLength, Record.SmallLength);

    /// <summary>The number of bytes that the entry takes in the leaf.</summary>
    public int Length => RecordBytes + Record.KeyLength + Record.SmallLength;

    /// <summary>The bytes that count towards quotas; 0 if there is no key.</summary>
    public int Cost => Exists ? OverheadBytes + Record.KeyLength + Record.ValueLength : 0;

    /// <summary>The entry's record, key and small value.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes[..Length];
}
