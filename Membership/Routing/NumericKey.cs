using System.Globalization;
using Wetware.Core;

namespace Wetware.Membership.Routing;

/// <summary>
/// Rewrites a label whose value is a number, so that the byte order of such keys is that of their numbers. Labels with equal numbers, such
/// as <c>n=1</c> and <c>n=1.0</c>, keep their own order. A key has no zero byte.
/// </summary>
/// <remarks>
/// A key is the label's name with its '=', a sign, the number of digits before the point, the digits, an end mark, and the value as it was
/// written. So 9 (one digit) precedes 10 (two), and 1.10 precedes 1.9. The end mark is below all digits, so 1.1 precedes 1.15. For a
/// negative number, the bytes from the count to the end mark are inverted, which reverses their order.
/// </remarks>
internal static class NumericKey
{
    /// <summary>The most bytes that a key has beyond its label: the 29 digits of a decimal, and three marks.</summary>
    public const int ExtraBytesMax = 32;

    private const byte Negative = 1;
    private const byte NotNegative = 2;
    private const byte End = 1;

    /// <summary>Writes the key of a label, whose value starts at <c>valueAt</c> and is <c>number</c>. Returns its length.</summary>
    public static int Write(ReadOnlySpan<byte> label, int valueAt, decimal number, Span<byte> key)
    {
        Span<byte> text = stackalloc byte[ExtraBytesMax];
        Invariant.Check(Math.Abs(number).TryFormat(text, out var length, default, CultureInfo.InvariantCulture));
        var point = text[..length].IndexOf((byte)'.');
        ReadOnlySpan<byte> whole = text[..(point < 0 ? length : point)];
        var fraction = point < 0 ? default : text[(point + 1)..length].TrimEnd((byte)'0');

        label[..valueAt].CopyTo(key);
        key[valueAt] = number < 0 ? Negative : NotNegative;
        var magnitude = key.Slice(valueAt + 1, whole.Length + fraction.Length + 2);
        magnitude[0] = (byte)whole.Length;
        whole.CopyTo(magnitude[1..]);
        fraction.CopyTo(magnitude[(1 + whole.Length)..]);
        magnitude[^1] = End;
        if (number < 0)
        {
            foreach (ref var part in magnitude)
            {
                part = (byte)~part;
            }
        }

        label[valueAt..].CopyTo(key[(valueAt + 1 + magnitude.Length)..]);
        return label.Length + 1 + magnitude.Length;
    }
}
