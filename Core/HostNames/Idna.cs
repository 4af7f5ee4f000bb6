using System.Runtime.InteropServices;

namespace Wetware.Core.HostNames;

/// <summary>
/// ToASCII of UTS 46 as the URL standard uses it: not transitional, with the checks of joiners and of bidirectional text.
/// </summary>
internal static class Idna
{
    /// <summary>
    /// The maximum length of a host and its port, in characters. The crawler ignores links to longer hosts, because the DNS cannot hold
    /// their names. The same limit applies to an international domain before it is encoded, so that parsing an accepted host again always
    /// succeeds.
    /// </summary>
    internal const int AuthorityCharactersMax = 255 + 6;

    private const int NonJoiner = 0x200C;
    private const int Joiner = 0x200D;

    private static readonly Dictionary<int, int[]> Mappings = UnicodeTable
        .Rows("mappings")
        .ToDictionary(row => UnicodeTable.Number(row[0]), row => Array.ConvertAll(row[1..], UnicodeTable.Number));

    /// <summary>The ASCII form of a domain; null if the domain is invalid.</summary>
    public static string? ToAscii(string domain)
    {
        var mapped = domain.EnumerateRunes().SelectMany(rune => Mappings.GetValueOrDefault(rune.Value) ?? [rune.Value]).ToList();
        if (mapped.Count > AuthorityCharactersMax)
        {
            return null;
        }

        var normal = Nfc.Normalize(mapped);
        var labels = new List<List<int>>();
        foreach (var range in CollectionsMarshal.AsSpan(normal).Split('.'))
        {
            if (Decode(normal[range]) is not { } label || !IsValid(label))
            {
                return null;
            }

            labels.Add(label);
        }

        var classes = labels.ConvertAll(label => string.Concat(label.Select(point => HostCharacter.Of(point).Bidi)));
        return classes.Exists(label => label.AsSpan().ContainsAny('R', 'A')) && !classes.TrueForAll(KeepsBidiRule)
            ? null
            : string.Join('.', labels.Select(label => IsAscii(label) ? Text(label) : "xn--" + Punycode.Encode(label)));
    }

    private static bool IsAscii(List<int> label) => label.TrueForAll(point => point < 0x80);

    private static bool HasPrefix(List<int> label) => label is ['x', 'n', '-', '-', ..];

    private static string Text(List<int> ascii) => string.Concat(ascii.Select(point => (char)point));

    private static List<int>? Decode(List<int> label)
    {
        if (!HasPrefix(label))
        {
            return label;
        }

        var decoded = IsAscii(label) ? Punycode.Decode(Text(label)[4..]) : null;
        return decoded is not null && !IsAscii(decoded) && !HasPrefix(decoded) && Nfc.Normalize(decoded).SequenceEqual(decoded)
            ? decoded
            : null;
    }

    /// <summary>
    /// Whether a label has only valid characters, and joiners only where they are allowed (UTS 46, section 4.1, and RFC 5892, appendix A).
    /// </summary>
    private static bool IsValid(List<int> label)
    {
        var characters = label.ConvertAll(HostCharacter.Of);
        for (var at = 0; at < label.Count; at++)
        {
            var needsContext = label[at] is Joiner or NonJoiner && (at == 0 || characters[at - 1].Mark != 'V');
            if (!characters[at].IsValid || (needsContext && (label[at] == Joiner || !Joins(characters, at))))
            {
                return false;
            }
        }

        return characters is not [{ Mark: 'M' or 'V' }, ..];
    }

    private static bool Joins(List<HostCharacter> label, int at) =>
        label[..at].FindLast(one => one.Joining != 'T').Joining is 'L' or 'D'
        && label[(at + 1)..].Find(one => one.Joining != 'T').Joining is 'R' or 'D';

    /// <summary>
    /// Whether a label, given by the bidirectional classes of its characters, satisfies the Bidi rule (RFC 5893, section 2).
    /// </summary>
    private static bool KeepsBidiRule(string classes)
    {
        var label = classes.AsSpan().TrimEnd('M');
        return label switch
        {
            ['L', ..] => !label.ContainsAnyExcept("LENM") && label[^1] != 'N',
            ['R', ..] => (!label.ContainsAnyExcept("RANM") || !label.ContainsAnyExcept("RENM")) && label[^1] != 'N',
            _ => classes.Length == 0,
        };
    }
}
