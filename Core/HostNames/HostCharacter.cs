namespace Wetware.Core.HostNames;

/// <summary>The Unicode properties of a code point in a domain name. They are all zero if UTS 46 does not allow it.</summary>
/// <param name="Bidi">L, R (also AL), A (AN), E (EN), M (NSM), or N for the neutral classes that RFC 5893 allows.</param>
/// <param name="Joining">The joining type: D, L, R, T or U.</param>
/// <param name="Mark">V for a virama, M for another combining mark.</param>
/// <param name="Order">The rank of the canonical combining class; 0 for a starter.</param>
internal readonly record struct HostCharacter(char Bidi, char Joining, char Mark, int Order)
{
    private static readonly int[] Starts = [.. UnicodeTable.Rows("characters").Select(row => UnicodeTable.Number(row[0]))];
    private static readonly HostCharacter[] Ranges = [.. UnicodeTable.Rows("characters").Select(Read)];

    public bool IsValid => Bidi != 0;

    public static HostCharacter Of(int point)
    {
        Invariant.Check(point is >= 0 and <= 0x10FFFF);
        var at = Array.BinarySearch(Starts, point);
        return Ranges[at < 0 ? ~at - 1 : at];
    }

    private static HostCharacter Read(string[] row) =>
        row.Length == 1 ? default : new(row[1][0], row[2][0], row[3][0], UnicodeTable.Number(row[4]));
}
