namespace Wetware.Core.Multiformats;

/// <summary>
/// Unsigned variable-length integers as multiformats defines them: seven bits per byte, least significant group first, in the shortest form
/// and at most nine bytes (https://github.com/multiformats/unsigned-varint).
/// </summary>
internal static class Varint
{
    /// <summary>The longest encoding in bytes, for 63 bits.</summary>
    public const int BytesMax = 9;

    /// <summary>The largest number that can be encoded.</summary>
    public const ulong ValueMax = long.MaxValue;

    /// <summary>The length of the encoding of <paramref name="value"/> in bytes.</summary>
    public static int Length(ulong value)
    {
        Invariant.Check(value <= ValueMax);
        var length = 1;
        for (; value >= 0x80; value >>= 7)
        {
            length++;
        }

        return length;
    }

    /// <summary>Writes <paramref name="value"/> to the start of <paramref name="destination"/> and returns the number of bytes.</summary>
    public static int Write(Span<byte> destination, ulong value)
    {
        Invariant.Check(value <= ValueMax);
        var length = 0;
        for (; value >= 0x80; value >>= 7)
        {
            destination[length++] = (byte)(value | 0x80);
        }

        destination[length++] = (byte)value;
        Invariant.Check(length <= BytesMax);
        return length;
    }

    /// <summary>
    /// Reads a number and removes it from <paramref name="source"/>. Returns false if the number is truncated, too long or padded.
    /// </summary>
    public static bool TryRead(scoped ref ReadOnlySpan<byte> source, out ulong value)
    {
        value = 0;
        for (var i = 0; i < source.Length && i < BytesMax; i++)
        {
            var group = source[i];
            value |= (ulong)(group & 0x7F) << (7 * i);
            if (group >= 0x80)
            {
                continue;
            }

            if (group == 0 && i > 0)
            {
                return false;
            }

            source = source[(i + 1)..];
            return true;
        }

        return false;
    }

    /// <summary>
    /// Reads a length and that many bytes, and removes both from <paramref name="source"/>. Returns false if they are truncated.
    /// </summary>
    public static bool TryReadPrefixed(scoped ref ReadOnlySpan<byte> source, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (!TryRead(ref source, out var length) || length > (ulong)source.Length)
        {
            return false;
        }

        value = source[..(int)length];
        source = source[(int)length..];
        return true;
    }
}
