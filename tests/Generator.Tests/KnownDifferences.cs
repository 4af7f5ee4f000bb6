using System.Text.RegularExpressions;

namespace Wetware.Generator.Tests;

/// <summary>Where our codecs differ from capnp 1.5 on purpose, and why.</summary>
internal static class KnownDifferences
{
    private static readonly string[] Patterns =
    [
        // If a pointer's target is outside its segment, C++ uses the end of the segment instead, where an empty object fits.
        "only we refuse: a pointer refers to an empty object outside",
        // C++ ignores bits of a landing pad that the encoding prescribes.
        "only we refuse: (the landing pad|a far pointer leads to another)",
        // C++ lets an integer wrap around.
        "^text.*only we refuse.*does not fit in 64 bits",
        // C++ reads =- as one operator.
        "^text.*only C.. refuses.*Parse error.* near .*=-",
        // C++ accepts what RFC 8259 does not: control characters in strings, and a point or an exponent without digits.
        "^json.*only we refuse.*is invalid within a (JSON string|number)",
        // Half of a surrogate pair has no UTF-8.
        "^json.*only we refuse.*not valid Unicode",
        // The tool looks for the end of a message without regard to strings.
        "^json.*only C.. refuses.*ends prematurely",
        // We read 1e5 as a whole number also inside a string.
        "^json.*only C.. refuses.*endPtr == s.end",
    ];

    public static bool Explain(string difference) =>
        Array.Exists(Patterns, pattern => Regex.IsMatch(difference, pattern, RegexOptions.ExplicitCapture, TimeSpan.FromMinutes(1)));
}
