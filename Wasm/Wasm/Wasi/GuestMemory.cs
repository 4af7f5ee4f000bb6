using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>
/// Accesses a guest's memory for WASI functions. Every method checks the address and returns false or Fault if it is out of bounds.
/// </summary>
internal readonly struct GuestMemory(IInstance instance)
{
    private const int StatusBytes = 64;

    public bool Span(int address, int count, out Span<byte> span) => instance.TrySpan((uint)address, (uint)count, out span);

    /// <summary>Writes a WASI filestat structure.</summary>
    public Errno Write(int address, in FileStatus status)
    {
        if (!Span(address, StatusBytes, out var span))
        {
            return Errno.Fault;
        }

        ReadOnlySpan<long> fields =
        [
            (long)status.Device,
            (long)status.Inode,
            (long)status.Type,
            status.Links,
            status.Size,
            status.Accessed,
            status.Modified,
            status.Changed,
        ];
        MemoryMarshal.AsBytes(fields).CopyTo(span);
        return Errno.Success;
    }

    public bool Write32(int address, int value)
    {
        var inside = Span(address, sizeof(int), out var span);
        if (inside)
        {
            BinaryPrimitives.WriteInt32LittleEndian(span, value);
        }

        return inside;
    }

    public bool Write64(int address, long value)
    {
        var inside = Span(address, sizeof(long), out var span);
        if (inside)
        {
            BinaryPrimitives.WriteInt64LittleEndian(span, value);
        }

        return inside;
    }

    /// <summary>Reads a path. Returns Success, Fault, NameTooLong, or IlSeq for bytes that are not UTF-8.</summary>
    public Errno Text(int address, int count, out string text)
    {
        text = string.Empty;
        if (!Span(address, count, out var span))
        {
            return Errno.Fault;
        }

        if (count > WasiProcess.PathBytesMax)
        {
            return Errno.NameTooLong;
        }

        if (!Utf8.IsValid(span))
        {
            return Errno.IlSeq;
        }

        text = Encoding.UTF8.GetString(span);
        return Errno.Success;
    }

    /// <summary>
    /// Reads entry <paramref name="index"/> of an array of iovecs (pairs of address and length), and returns the buffer that it describes.
    /// </summary>
    public bool Vector(int vectors, int index, out Span<byte> buffer)
    {
        buffer = default;
        return Span(vectors + (index * 8), 8, out var entry)
            && Span(BinaryPrimitives.ReadInt32LittleEndian(entry), BinaryPrimitives.ReadInt32LittleEndian(entry[4..]), out buffer);
    }
}
