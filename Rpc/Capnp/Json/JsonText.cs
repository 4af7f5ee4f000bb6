using System.Buffers;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>Writes JSON strings with no more escapes than JSON demands (RFC 8259, section 7).</summary>
internal static class JsonText
{
    private static readonly SearchValues<byte> Escaped = SearchValues.Create([
        .. Enumerable.Range(0, 32).Select(b => (byte)b),
        (byte)'"',
        (byte)'\\',
        127,
    ]);

    /// <summary>Writes a string in quotes.</summary>
    /// <param name="output">Receives the string.</param>
    /// <param name="utf8">The text. What is not UTF-8 becomes U+FFFD.</param>
    public static void Write(LimitedOutput output, ReadOnlySpan<byte> utf8)
    {
        output.Write("\""u8);
        while (!utf8.IsEmpty)
        {
            var plain = utf8.IndexOfAny(Escaped);
            if (plain < 0)
            {
                output.WriteRepaired(utf8);
                break;
            }

            output.WriteRepaired(utf8[..plain]);
            Escape(output, utf8[plain]);
            utf8 = utf8[(plain + 1)..];
        }

        output.Write("\""u8);
    }

    private static void Escape(LimitedOutput output, byte b)
    {
        switch (b)
        {
            case (byte)'"':
                output.Write("\\\""u8);
                break;
            case (byte)'\\':
                output.Write("\\\\"u8);
                break;
            case (byte)'\n':
                output.Write("\\n"u8);
                break;
            default:
                var digits = "0123456789abcdef"u8;
                output.Write([(byte)'\\', (byte)'u', (byte)'0', (byte)'0', digits[b >> 4], digits[b & 15]]);
                break;
        }
    }
}
