using System.Globalization;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Checker;

/// <summary>A table whose rows are measured once in each round. It prints the median of each figure of a row.</summary>
internal sealed class MedianTable
{
    private readonly List<(string What, FormattableString Measured)> _rows = [];

    /// <param name="what">The row, which is the same text in each round.</param>
    /// <param name="measured">Its figures, which must be comparable, in the same format in each round.</param>
    public void Add(string what, FormattableString measured) => _rows.Add((what, measured));

    public void Print() =>
        Table.Print(
            ["what", "measured"],
            _rows.GroupBy(static row => row.What, static row => row.Measured).Select(static row => new[] { row.Key, Describe([.. row]) })
        );

    private static string Describe(FormattableString[] rounds)
    {
        var medians = Enumerable
            .Range(0, rounds[0].ArgumentCount)
            .Select(figure => rounds.Select(round => round.GetArgument(figure)).Order().ElementAt(rounds.Length / 2));
        return string.Format(CultureInfo.InvariantCulture, rounds[0].Format, [.. medians]);
    }
}
