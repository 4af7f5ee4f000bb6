using System.Globalization;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>Parses number literals of the schema language. As in C, the prefix 0x means hexadecimal and the prefix 0 means octal.</summary>
internal static class NumberLiteral
{
    /// <summary>The same number in decimal notation.</summary>
    /// <exception cref="SchemaException">The word is not a literal for this type.</exception>
    public static string ToDecimal(string word, TypeKind kind)
    {
        var (sign, digits) = word[0] == '-' ? ("-", word[1..]) : ("", word);
        var (radix, prefix) = digits switch
        {
            ['0', 'x', _, ..] => (16, 2),
            ['0', ..] => (8, 0),
            _ => (10, 0),
        };
        if (Whole(digits.AsSpan(prefix), radix) is { } whole)
        {
            return sign + whole.ToString(CultureInfo.InvariantCulture);
        }

        return kind is TypeKind.Float32 or TypeKind.Float64 && (char.IsAsciiDigit(digits[0]) || digits is "inf" or "nan")
            ? word
            : throw new SchemaException($"'{ScalarText.Short(word)}' is not a number of type {kind}");
    }

    private static ulong? Whole(ReadOnlySpan<char> digits, int radix)
    {
        UInt128 value = 0;
        foreach (var letter in digits)
        {
            var digit = "0123456789abcdef".AsSpan(0, radix).IndexOf(char.ToLowerInvariant(letter));
            value = (value * (uint)radix) + (uint)digit;
            if (digit < 0 || value > ulong.MaxValue)
            {
                return null;
            }
        }

        return (ulong)value;
    }
}
