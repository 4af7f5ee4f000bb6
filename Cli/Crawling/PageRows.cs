namespace Wetware.Cli.Crawling;

/// <summary>The sum of the rows of one URL.</summary>
/// <param name="Digest">Equal for equal rows, in any order.</param>
/// <param name="Values">The number of values that are not empty.</param>
/// <param name="Characters">Their length.</param>
/// <param name="Marks">For each of the first fields of the last row, 16 bits of its digest; 0 if it is empty.</param>
internal readonly record struct PageRows(long Digest, int Values, long Characters, UInt128 Marks)
{
    private const int MarkBits = 16;
    private const int MarksMax = 8;

    public PageRows With(Row row) =>
        new(
            unchecked(Digest + row.Digest),
            Values + row.Values.Count(static one => one.Length > 0),
            Characters + row.Values.Sum(static one => one.Length),
            row.Values.Take(MarksMax).Aggregate(UInt128.Zero, static (all, one) => (all << MarkBits) | MarkOf(one))
        );

    /// <summary>Whether a field has the same value in both.</summary>
    public bool SharesValueWith(PageRows other)
    {
        for (var shift = 0; shift < MarksMax * MarkBits; shift += MarkBits)
        {
            if ((ushort)(Marks >> shift) is > 0 and var mark && mark == (ushort)(other.Marks >> shift))
            {
                return true;
            }
        }

        return false;
    }

    private static ushort MarkOf(string value) => value.Length == 0 ? default : (ushort)(Row.DigestOf(value) | 1);
}
