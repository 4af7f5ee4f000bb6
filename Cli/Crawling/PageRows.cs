namespace Wetware.Cli.Crawling;

/// <summary>A fixed-size summary of the rows of one URL, by which two runs are compared.</summary>
/// <param name="Digest">A hash of the rows that does not depend on their order.</param>
/// <param name="Values">The number of values that are not empty.</param>
/// <param name="Characters">The total length of the values in characters.</param>
/// <param name="Marks">
/// 16 bits for each of the first eight fields of the last row: whether the field has a value, whether that value has digits, and 14 bits of
/// its digest. All 16 are 0 for an empty field.
/// </param>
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

    /// <summary>Whether at least one field has the same non-empty value in this summary and in <c>other</c>.</summary>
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

    /// <summary>Whether the field at a position of <c>Marks</c> has a value that contains no digits.</summary>
    public bool HasWordsAt(int place) => (MarkAt(place) & (Present | Digits)) == Present;

    private static ushort MarkOf(string value) =>
        value.Length == 0 ? default : (ushort)((Row.DigestOf(value) << 2) | Present | (value.Any(char.IsDigit) ? Digits : 0L));
}
