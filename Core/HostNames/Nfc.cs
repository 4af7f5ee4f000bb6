namespace Wetware.Core.HostNames;

/// <summary>
/// Normalization Form C (UAX 15) for the code points of domain names. The base library leaves it to the ICU library that is installed, or
/// skips it under invariant globalization, but all nodes must agree on a host's name.
/// </summary>
internal static class Nfc
{
    private static readonly Dictionary<int, (int First, int Second)> Parts = UnicodeTable
        .Rows("compositions")
        .ToDictionary(row => UnicodeTable.Number(row[0]), row => (UnicodeTable.Number(row[1]), UnicodeTable.Number(row[2])));

    private static readonly Dictionary<(int, int), int> Composites = Parts.ToDictionary(pair => pair.Value, pair => pair.Key);

    public static List<int> Normalize(IEnumerable<int> points)
    {
        var parts = new List<(int Point, int Order)>();
        foreach (var point in points)
        {
            Decompose(point, parts);
        }

        var result = new List<int>(parts.Count);
        var (starter, lastOrder) = (-1, 0);
        foreach (var (point, order) in parts)
        {
            if (starter >= 0 && (starter == result.Count - 1 || lastOrder < order) && Compose(result[starter], point) is > 0 and var both)
            {
                result[starter] = both;
                continue;
            }

            (starter, lastOrder) = (order == 0 ? result.Count : starter, order);
            result.Add(point);
        }

        Invariant.Check(result.Count <= parts.Count);
        return result;
    }

    private static void Decompose(int point, List<(int Point, int Order)> into)
    {
        if (Parts.TryGetValue(point, out var parts))
        {
            Decompose(parts.First, into);
            Decompose(parts.Second, into);
            return;
        }

        var (at, order) = (into.Count, HostCharacter.Of(point).Order);
        while (order > 0 && at > 0 && into[at - 1].Order > order)
        {
            at--;
        }

        into.Insert(at, (point, order));
    }

    /// <summary>
    /// The code point that two code points compose into; 0 if there is none. Hangul syllables are computed (Unicode, section 3.12).
    /// </summary>
    private static int Compose(int first, int second) =>
        (first, second) switch
        {
            (>= 0x1100 and <= 0x1112, >= 0x1161 and <= 0x1175) => 0xAC00 + ((((first - 0x1100) * 21) + second - 0x1161) * 28),
            (>= 0xAC00 and <= 0xD7A3, >= 0x11A8 and <= 0x11C2) when (first - 0xAC00) % 28 == 0 => first + second - 0x11A7,
            _ => Composites.GetValueOrDefault((first, second)),
        };
}
