namespace Wetware.Cli.Crawling;

/// <summary>A fixed-size summary of the rows of one URL, by which two runs are compared.</summary>
/// <param name="Digest">Equal for equal rows, in any order.</param>
/// <param name="Values">The number of values that are not empty.</param>
/// <param name="Characters">Their length.</param>
/// <param name="Marks">For each of the first fields of the last row, two flags and 14 bits of its digest; 0 if it is empty.</param>
internal readonly record struct PageRows(long Digest, int Values, long Characters, UInt128 Marks)
{
    public const int MarksMax = 8;
    private const int MarkBits = 16;
    private const long Present = 1;
    private const long Digits = 2;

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
        for (var place = 0; place < MarksMax; place++)
        {
            if (MarkAt(place) > 0 && MarkAt(place) == other.MarkAt(place))
            {
                return true;
            }
        }

        return false;
    }

    public ushort MarkAt(int place) => (ushort)(Marks >> (place * MarkBits));

    /// <summary>Whether the field at a place has a value without digits.</summary>
    public bool HasWordsAt(int place) => (MarkAt(place) & (Present | Digits)) == Present;

    private static ushort MarkOf(string value) =>
        value.Length == 0 ? default : (ushort)((Row.DigestOf(value) << 2) | Present | (value.Any(char.IsDigit) ? Digits : 0L));
}
