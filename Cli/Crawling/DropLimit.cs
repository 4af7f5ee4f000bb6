namespace Wetware.Cli.Crawling;

/// <summary>How far a count of rows, values or pages may fall from one run to the next.</summary>
/// <param name="Accepted">The fall that passes.</param>
/// <param name="NoiseMax">A fall by this many passes whatever its share, because small files vary more. A fall to zero does not.</param>
/// <param name="RowsPercent">
/// A fall also passes if it is less than this share of all rows. So a rare field can vanish: 30 discounts that end among 1,000 rows say
/// nothing about the other rows.
/// </param>
internal readonly record struct DropLimit(Allowance Accepted, ulong NoiseMax = 0, ulong RowsPercent = 0)
{
    /// <summary>The limit without <c>--accept-drop</c>.</summary>
    public static DropLimit Usual => new(new(20, IsPercent: true), NoiseMax: 2, RowsPercent: 5);

    public bool IsExceeded(ulong before, ulong now, ulong rows) =>
        now < before
        && !Accepted.Covers(before - now, before)
        && before - now > Math.Max(now == 0 ? 0 : NoiseMax, rows * RowsPercent / 100);
}
