using System.Buffers;
using System.Globalization;
using System.Text;

namespace Wetware.Core.HostNames;

/// <summary>Parses and serializes hosts (WHATWG URL, sections 3.5 and 3.6). Null stands for an invalid host.</summary>
internal static class HostParser
{
    private static readonly SearchValues<char> Forbidden = SearchValues.Create("\0\t\n\r #/:<>?@[\\]^|");

    public static bool HasForbidden(ReadOnlySpan<char> text) => text.ContainsAny(Forbidden);

    /// <summary>Parses the host of a special scheme, such as HTTP.</summary>
    public static string? Parse(ReadOnlySpan<char> text)
    {
        if (text is ['[', ..])
        {
            return text is [_, .. var address, ']'] ? Ipv6(address) : null;
        }

        // Escapes that are not UTF-8 remain, and their percent sign makes the host invalid.
        var domain = Uri.UnescapeDataString(text);
        domain =
            Ascii.IsValid(domain) && !domain.Contains("xn--", StringComparison.OrdinalIgnoreCase)
                ? domain.ToLowerInvariant()
                : Idna.ToAscii(domain);
        var name = domain.AsSpan();
        if (name.IsEmpty || name.ContainsAny(Forbidden) || name.Contains('%') || name.ContainsAnyExceptInRange('!', '~'))
        {
            return null;
        }

        name = name[^1] == '.' ? name[..^1] : name;
        var last = name[(name.LastIndexOf('.') + 1)..];
        return !last.IsEmpty && (!last.ContainsAnyExceptInRange('0', '9') || Number(last) >= 0) ? Ipv4(name) : domain;
    }

    private static string? Ipv4(ReadOnlySpan<char> text)
    {
        var (address, bits) = (0L, 32);
        foreach (var range in text.Split('.'))
        {
            // The last number fills all remaining bytes.
            var width = range.End.Value == text.Length ? bits : 8;
            var number = Number(text[range]);
            if (bits == 0 || number < 0 || number >= 1L << width)
            {
                return null;
            }

            (address, bits) = ((address << width) | number, bits - width);
        }

        Invariant.Check(bits == 0 && address <= uint.MaxValue);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{address >> 24}.{(byte)(address >> 16)}.{(byte)(address >> 8)}.{(byte)address}"
        );
    }

    /// <summary>Parses a decimal, octal or hexadecimal number, capped at 2^32. Returns -1 for other text.</summary>
    private static long Number(ReadOnlySpan<char> text)
    {
        var radix =
            text is ['0', 'x', ..] ? 16
            : text is ['0', ..] ? 8
            : 10;
        var number = text.IsEmpty ? -1L : 0;
        foreach (var character in radix == 16 ? text[2..] : text)
        {
            var digit = "0123456789abcdef".AsSpan(0, radix).IndexOf(character);
            if (digit < 0)
            {
                return -1;
            }

            number = Math.Min((number * radix) + digit, 1L << 32);
        }

        return number;
    }

    private static string? Ipv6(ReadOnlySpan<char> text)
    {
        var gap = text.IndexOf("::");
        var head = gap < 0 ? [] : text[..gap];
        if (head.Contains('.') || Pieces(head) is not { } first || Pieces(gap < 0 ? text : text[(gap + 2)..]) is not { } last)
        {
            return null;
        }

        var zeros = 8 - first.Count - last.Count;
        if (gap < 0 ? zeros != 0 : zeros < 1)
        {
            return null;
        }

        int[] pieces = [.. first, .. new int[zeros], .. last];
        for (var run = 8; run > 1; run--)
        {
            if (pieces.AsSpan().IndexOf(new int[run]) is >= 0 and var at)
            {
                return $"[{Join(pieces[..at])}::{Join(pieces[(at + run)..])}]";
            }
        }

        return $"[{Join(pieces)}]";
    }

    private static string Join(int[] pieces) => string.Join(':', pieces.Select(piece => piece.ToString("x", CultureInfo.InvariantCulture)));

    private static List<int>? Pieces(ReadOnlySpan<char> text)
    {
        var pieces = new List<int>();
        foreach (var range in text.Split(':'))
        {
            var part = text[range];
            if (part.Length is > 0 and <= 4 && Number("0x" + part.ToString().ToLowerInvariant()) is >= 0 and var piece)
            {
                pieces.Add((int)piece);
            }
            else if (range.End.Value == text.Length && Ipv4(part) is { } dotted && part.SequenceEqual(dotted))
            {
                var bytes = Array.ConvertAll(dotted.Split('.'), number => (int)Number(number));
                pieces.AddRange((bytes[0] << 8) | bytes[1], (bytes[2] << 8) | bytes[3]);
            }
            else if (!text.IsEmpty)
            {
                return null;
            }
        }

        return pieces;
    }
}
