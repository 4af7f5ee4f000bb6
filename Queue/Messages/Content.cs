namespace Wetware.Queue.Messages;

/// <summary>
/// A message as it is stored: its payload, or the length of its headers (4 bytes), the headers and the payload. A flag of the message says
/// which.
/// </summary>
internal ref struct Content
{
    private const int LengthBytes = sizeof(int);

    private Content(ReadOnlySpan<byte> headers, ReadOnlySpan<byte> payload)
    {
        Headers = headers;
        Payload = payload;
    }

    public ReadOnlySpan<byte> Headers { get; }

    public ReadOnlySpan<byte> Payload { get; }

    /// <summary>The number of bytes that a message with these lengths of headers and payload takes when it is stored.</summary>
    public static int Measure(int headers, int payload) => headers == 0 ? payload : LengthBytes + headers + payload;

    /// <summary>Joins headers and a payload.</summary>
    /// <param name="headers">The headers; empty for none.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="scratch">Memory for messages with headers, which grows when necessary.</param>
    /// <returns>The bytes, valid until the next use of <c>scratch</c>.</returns>
    public static ReadOnlySpan<byte> Join(ReadOnlySpan<byte> headers, ReadOnlySpan<byte> payload, ref byte[] scratch)
    {
        if (headers.IsEmpty)
        {
            return payload;
        }

        var length = Measure(headers.Length, payload.Length);
        Wetware.Core.Invariant.Check(length > payload.Length);
        if (scratch.Length < length)
        {
            scratch = Core.LargeArrays.AllocateRounded(length);
        }

        System.Buffers.Binary.BinaryPrimitives.WriteInt32LittleEndian(scratch, headers.Length);
        headers.CopyTo(scratch.AsSpan(LengthBytes));
        payload.CopyTo(scratch.AsSpan(LengthBytes + headers.Length));
        return scratch.AsSpan(0, length);
    }

    /// <summary>
    /// Zero-filled stand-ins for the headers and the payload of a damaged message. Their lengths are taken from the damaged bytes, as far
    /// as possible.
    /// </summary>
    public static Content Blank(ReadOnlySpan<byte> remains, bool hasHeaders)
    {
        if (!hasHeaders || remains.Length <= LengthBytes)
        {
            return new Content(default, new byte[remains.Length]);
        }

        var rest = remains.Length - LengthBytes;
        var headers = Math.Clamp(System.Buffers.Binary.BinaryPrimitives.ReadInt32LittleEndian(remains), 1, rest);
        return new Content(new byte[headers], new byte[rest - headers]);
    }

    /// <summary>Separates the headers from the payload.</summary>
    /// <exception cref="IOException">The stored bytes are damaged.</exception>
    public static Content Split(ReadOnlySpan<byte> stored, bool hasHeaders)
    {
        if (!hasHeaders)
        {
            return new Content(default, stored);
        }

        var length = stored.Length < LengthBytes ? -1 : System.Buffers.Binary.BinaryPrimitives.ReadInt32LittleEndian(stored);
        return length >= 0 && length <= stored.Length - LengthBytes
            ? new Content(stored.Slice(LengthBytes, length), stored[(LengthBytes + length)..])
            : throw new IOException("the stored headers of a message are damaged");
    }
}
